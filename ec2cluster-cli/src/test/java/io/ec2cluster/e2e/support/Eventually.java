package io.ec2cluster.e2e.support;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;

/** Waits for what agents do by themselves. */
public final class Eventually {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  private Eventually() {}

  /** Leaves the processor to the nodes between two tries. */
  public static void pause() {
    Uninterruptibles.sleepUninterruptibly(PAUSE);
  }

  /** Repeats assertions until they hold, for a minute at most. */
  public static void holds(Runnable assertions) {
    holds(Duration.ofMinutes(1), assertions);
  }

  /** Repeats assertions until they hold, and fails with the last one if they never do. */
  public static void holds(Duration timeout, Runnable assertions) {
    long begun = System.nanoTime();
    while (true) {
      long asked = System.nanoTime();
      try {
        assertions.run();
        return;
      } catch (AssertionError notYet) {
        if (asked - begun > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
          throw notYet;
        }
      }
      // Asking takes processor time from the nodes, so a long question is followed by a long pause.
      Uninterruptibles.sleepUninterruptibly(
          Comparators.min(PAUSE.plusNanos(System.nanoTime() - asked), LONGEST_PAUSE));
    }
  }
}
