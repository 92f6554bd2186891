package io.ec2cluster.internal.os.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeLimiterTest {
  private final TimeLimiter calls = new TimeLimiter();

  /** Like a name look-up, {@code join} cannot be interrupted. */
  @Test
  void aCallThatHangsHoldsUpNeitherItsCallerNorTheNextCall() {
    CompletableFuture<String> stalled = new CompletableFuture<>();

    assertThatThrownBy(() -> calls.within(Duration.ofMillis(10), stalled::join))
        .isInstanceOf(EnvironmentException.class);

    assertThat(calls.within(Duration.ofMinutes(1), () -> "answer")).isEqualTo("answer");
    stalled.complete("late");
  }
}
