package io.ec2cluster.internal.store;

import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.os.threads.TimeLimiter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/**
 * A call to the zone that a primary in format 2 can do without during an outage. The call has a
 * thread of its own, because the search for a zone by its name takes no time limit.
 */
final class BestEffortZoneCall {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private BestEffortZoneCall() {}

  /** The call's result; empty if the call fails or is late. */
  static <T> Optional<T> answer(Callable<T> call) {
    try {
      return Optional.of(TimeLimiter.interrupting(TIMEOUT, Duration.ZERO, call));
    } catch (RuntimeException | TimeoutException silent) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(
          "interrupted while waiting for Route 53", interrupted);
    }
  }
}
