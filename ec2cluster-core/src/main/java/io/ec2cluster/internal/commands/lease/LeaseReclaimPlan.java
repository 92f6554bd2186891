package io.ec2cluster.internal.commands.lease;

import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.util.Optional;

/** The operation {@code lease reclaim}. It runs on any machine, and touches no server. */
public final class LeaseReclaimPlan {
  private LeaseReclaimPlan() {}

  public static Change<NoSettings> operation() {
    return new Change<>(
            "lease reclaim",
            "Stop forwarding this cluster's clients to the cluster that a migration has sent them to",
            NoSettings.class,
            (context, none) -> plan(context))
        .onOtherNodes();
  }

  static Plan plan(OperationContext context) {
    RoleStorage storage = RoleStorage.of(context);
    var _ = RoleSteps.roleStore(context).view();
    Optional<String> other = storage.report().forwardsTo();
    if (other.isEmpty()) {
      return Plan.empty();
    }
    return Plan.builder()
        .step(
            Step.named("reclaim the clients")
                .description(
                    "Lead names, poolers and drivers to this cluster instead of %s. Its databases stay as the migration has left them"
                        .formatted(other.get()))
                .action(step -> storage.forward(Optional.empty())))
        .step(
            Step.named("update the mirror")
                .description("Copy the role record and the DNS names from DynamoDB to Route 53")
                .action(step -> storage.mirror()))
        .build();
  }
}
