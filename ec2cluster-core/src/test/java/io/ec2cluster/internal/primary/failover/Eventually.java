package io.ec2cluster.internal.primary.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for what another thread or process does. */
public final class Eventually {
  private static final Duration TIMEOUT = ofSeconds(10);

  private Eventually() {}

  /** Fails unless the condition holds soon. */
  public static void holds(BooleanSupplier condition) {
    long begun = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(Duration.ofNanos(System.nanoTime() - begun)).as("the wait").isLessThan(TIMEOUT);
      Uninterruptibles.sleepUninterruptibly(ofMillis(2));
    }
  }
}
