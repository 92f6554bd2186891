package io.ec2cluster.spi;

import io.ec2cluster.Time;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** What a running step can use. */
public interface StepContext {
  /** The clock of the run. */
  Time time();

  /** Reports the step's progress. It is shown to the user but not kept in the report. */
  void progress(String message);

  /**
   * Adds a line to the report, such as a choice that was made or something the user should know.
   * Never a secret. Services and queries have no report: there the line is shown at once, as
   * progress.
   */
  void note(String message);

  /**
   * Says that a part of the result that was asked for is missing, and what to do about it. The run
   * goes on, and its command ends with exit code 10.
   */
  default void notDone(String what) {
    note(what);
  }

  /**
   * Says why this step does not do what its name says, where the result that was asked for does not
   * depend on the step. The exit code stays 0.
   */
  default void skipped(String why) {
    note(why);
  }

  /**
   * Says that a service begins or ends its orderly clean-up before it stops. The clean-up has its
   * own time limit, so whoever waits for the process to end should wait for as long as it takes.
   * Does nothing by default.
   */
  default void ending(boolean underWay) {}

  /**
   * Waits until a condition holds. It checks with growing, jittered pauses of up to 2 s and shows
   * progress.
   *
   * @param what what is waited for, as the progress line and the error message should name it
   * @throws io.ec2cluster.DeadlineException if the condition does not hold in time
   */
  void await(String what, Duration deadline, BooleanSupplier condition) throws InterruptedException;

  /**
   * The same, where a person can change the deadline.
   *
   * @param option the option or setting that does it, as it is written: {@code --deadline}, {@code
   *     postgres.start-timeout}; shown with the progress
   */
  default void await(String what, Duration deadline, String option, BooleanSupplier condition)
      throws InterruptedException {
    await(what, deadline, condition);
  }
}
