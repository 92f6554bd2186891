package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.plan.schedule.ScheduledJobSteps;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;

/**
 * Has the pool check repeat the steps after a primary's publication. The record shows nothing of
 * them, so no one else would notice that they have failed, or that their process has died.
 */
public record PublicationNote(OperationContext context, String engine) {
  /** Call this before the publication. A full disk does not stop that. */
  void write(StepContext step) {
    ClusterSettings settings = context.settings();
    if (settings.failover() == FailoverPolicy.AUTOMATIC
        && (settings.aws().tagRole() || !settings.schedule().isEmpty())) {
      NodeFile.PUBLICATION.of(context).writeOrReport("", step::note);
    }
  }

  /** Adds the steps that the published primary may still owe. */
  public void addOwedSteps(Plan.Builder plan) {
    StateFile note = NodeFile.PUBLICATION.of(context);
    if (note.exists()) {
      plan.steps(new ScheduledJobSteps(context, engine).steps(Role.PRIMARY))
          .steps(RoleSteps.tagging(context, Role.PRIMARY))
          .step(
              Step.named("record that the tag and the jobs are set").action(step -> note.delete()));
    }
  }
}
