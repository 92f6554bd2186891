package io.ec2cluster.internal.plan;

import com.google.common.collect.Comparators;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.Durations;
import java.time.Duration;
import java.time.Instant;

/**
 * The clock of a step. A pause that would exceed the step's deadline ends there with an exception.
 */
final class DeadlineClock implements Time {
  private final String step;
  private final Duration bound;
  private final Time time;
  private final long start;

  DeadlineClock(String step, Duration bound, Time time) {
    this.step = step;
    this.bound = bound;
    this.time = time;
    this.start = time.nanos();
  }

  /** A deadline for a wait, limited to the time that the step has left. */
  Duration atMost(Duration deadline) {
    return Comparators.min(deadline, left());
  }

  private Duration left() {
    return bound.minusNanos(time.nanos() - start);
  }

  @Override
  public Instant now() {
    return time.now();
  }

  @Override
  public long nanos() {
    return time.nanos();
  }

  @Override
  public void sleep(Duration pause) throws InterruptedException {
    Duration left = left();
    if (pause.compareTo(left) <= 0) {
      time.sleep(pause);
      return;
    }
    time.sleep(left.isNegative() ? Duration.ZERO : left);
    throw overdue(step, bound);
  }

  static DeadlineException overdue(String step, Duration bound) {
    return new DeadlineException(
        "'%s' was not done within its deadline of %s: running again is safe"
            .formatted(step, Durations.text(bound)));
  }
}
