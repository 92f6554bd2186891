package io.ec2cluster.internal.os.threads;

import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;

/**
 * The longest time that a wait may take, and how much of it is over. It formats the progress of a
 * wait that {@link StepContext#await} cannot make.
 *
 * @param time the clock
 * @param begun when the wait began, by {@link Time#nanos}
 * @param most the longest time
 * @param option the option or setting that changes it, as it is written: {@code --deadline}, {@code
 *     postgres.start-timeout}; empty if there is none
 */
public record TimeLimit(Time time, long begun, Duration most, String option) {
  /** A limit for a wait that begins now. */
  public static TimeLimit of(Time time, Duration most, String option) {
    return new TimeLimit(time, time.nanos(), most, option);
  }

  /** How long the wait has been going on. */
  public Duration waited() {
    return Duration.ofNanos(time.nanos() - begun);
  }

  /** How much time is left; zero or less once it is over. */
  public Duration left() {
    return most.minus(waited());
  }

  /** Whether no time is left. */
  public boolean isOver() {
    return left().isNegative() || left().isZero();
  }

  /**
   * A line of progress: {@code s1 is creating (2 of 40 min; limit: rds.wait.deadline)}.
   *
   * @param why what is waited for, or what is in the way
   */
  public String words(String why) {
    return Durations.wait(why, waited(), most, option);
  }

  /** A duration in one unit, never shown too short: {@code 90 s}, {@code 5 min}, {@code 24 h}. */
  public static String rounded(Duration duration) {
    return Durations.round(duration);
  }
}
