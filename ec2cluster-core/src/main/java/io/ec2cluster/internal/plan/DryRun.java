package io.ec2cluster.internal.plan;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Choice;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.PlanItem;
import io.ec2cluster.spi.Step;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Goes through a plan and runs only its checks. For a single use. */
final class DryRun {
  private static final Logger LOG = LoggerFactory.getLogger(DryRun.class);

  private final StepJournal journal;

  DryRun(StepJournal journal) {
    this.journal = journal;
  }

  RunResult run(Plan plan) {
    try {
      show(plan, Optional.empty());
      return journal.result(Outcome.DONE, "dry run: nothing was changed", Optional.empty());

    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return journal.result(
          Outcome.INTERRUPTED,
          "interrupted; it was a dry run: nothing was changed",
          Optional.of(interrupted));
    }
  }

  private void show(Plan plan, Optional<String> branch) throws InterruptedException {
    for (PlanItem item : plan.items()) {
      show(item.step(), branch);
      if (item instanceof Choice choice) {
        for (String label : choice.branches().keySet()) {
          Plan next = choice.branches().getOrDefault(label, Plan.empty());
          show(next, Optional.of(branch.map(outer -> outer + ", " + label).orElse(label)));
        }
      }
    }
  }

  private void show(Step step, Optional<String> branch) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    RunContext context = journal.begin(step.name(), step.description());
    StepOutcome outcome = StepOutcome.PLANNED;
    String detail = "";
    try {

      if (step.check().state(context) == Check.State.DONE) {
        outcome = StepOutcome.ALREADY_SO;
      }
    } catch (RuntimeException failure) {
      detail = explained(failure, branch.isPresent());
    }
    journal.end(outcome, detail, branch);
  }

  /**
   * Explains why a check failed. It may depend on the effect of an earlier step or, inside a
   * branch, on a choice that is not made yet, which needs no explanation.
   */
  private static String explained(RuntimeException failure, boolean inBranch) {
    if (failure instanceof Ec2ClusterException) {
      return "cannot be checked now: " + failure.getMessage();
    }
    LOG.debug("not checked in a dry run", failure);
    return inBranch ? "" : "is known once the steps before it have run";
  }
}
