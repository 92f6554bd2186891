package io.ec2cluster.internal.plan;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;

/** A plan that runs inside a step of another one. */
public final class NestedPlan {
  private NestedPlan() {}

  /**
   * Fails the step unless the plan is done. {@link Report#orThrow} would pass on bad usage, which
   * promises that nothing was changed.
   */
  public static void require(Report report) throws InterruptedException {
    if (report.outcome() == Outcome.INTERRUPTED) {
      throw new InterruptedException();
    }
    if (report.outcome() != Outcome.DONE) {
      throw new EnvironmentException(report.message());
    }
  }
}
