package io.ec2cluster.internal.plan;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A failure, in the form for reports.
 *
 * @param outcome the kind of outcome
 * @param message the failure in words
 * @param cause what was thrown
 */
record RunFailure(Outcome outcome, String message, Throwable cause) {
  private static final Logger LOG = LoggerFactory.getLogger(RunFailure.class);

  /**
   * Classifies what an action threw.
   *
   * @param interrupted whether the thread's interrupt flag was set, because many libraries turn an
   *     interruption into an error of their own
   */
  static RunFailure of(Throwable thrown, boolean interrupted) {
    if (thrown instanceof Error error && !isSurvivable(error)) {
      throw error;
    }
    if (thrown instanceof InterruptedException) {
      return new RunFailure(Outcome.INTERRUPTED, "interrupted", thrown);
    }
    if (thrown instanceof Ec2ClusterException known
        && !(interrupted && known instanceof EnvironmentException)) {
      return new RunFailure(known.outcome(), String.valueOf(known.getMessage()), known);
    }
    if (interrupted) {
      LOG.debug("failure after an interruption", thrown);
      return new RunFailure(Outcome.INTERRUPTED, "interrupted", thrown);
    }
    LOG.debug("unexpected failure", thrown);
    return new RunFailure(
        Outcome.INTERNAL_ERROR,
        thrown.getClass().getName()
            + ". This is a bug in ec2cluster or in the engine module: please report it to its issue"
            + " tracker, with the output of the same command with -v",
        thrown);
  }

  /**
   * Whether the run can clean up after this error. A missing class in a module must not leave a
   * plan half done. Other errors (out of memory, a simulated crash in tests) are thrown at once, as
   * if the process had died; the next run repairs the state.
   */
  private static boolean isSurvivable(Error error) {
    return error instanceof LinkageError
        || error instanceof AssertionError
        || error instanceof StackOverflowError;
  }
}
