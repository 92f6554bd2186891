package io.ec2cluster.internal.commands.backup;

import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.commands.maintenance.NodeRestart;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import java.util.Optional;

/** Both ends of {@code backup now} from a machine outside the cluster. */
public final class RequestedBackup {
  private RequestedBackup() {}

  /** The plan that asks the primary's agent. Empty on a member, or if agents take no requests. */
  static Optional<Plan> fromOutside(RoleEngine engine, OperationContext context, boolean keep) {
    if (!WorkRequests.areTaken(context.settings())
        || Membership.self(context, engine).isPresent()) {
      return Optional.empty();
    }
    RoleRecord record = NodeRestart.published(context);
    Member primary = Members.of(record.owner());
    return Optional.of(
        BackupOperations.plan(
            Step.named("ask for a backup")
                .description("Let the agent of " + primary.instanceId() + " back the primary up")
                .action(step -> {
                  WorkRequest answer =
                      new WorkRequests(context, context.cloud().records())
                          .ask(
                              engine.id(),
                              WorkRequest.Kind.BACKUP,
                              primary,
                              record.epoch(),
                              keep ? Optional.of("keep") : Optional.empty(),
                              step);
                  WorkRequests.require(answer);
                  answer.left().forEach(step::notDone);
                })));
  }

  /** What the agent does for the request. It does not hold the node's lock. */
  public static Change<NoSettings> onPrimary(RoleEngine engine, WorkRequest request) {
    return new Change<>(
            "backup now",
            "Take a backup that was requested",
            NoSettings.class,
            (context, _) -> {
              if (Site.isStandby(engine.node(context))) {
                context
                    .progress()
                    .note("a standby takes no backup: its source's backups have its data");
                return Plan.empty();
              }
              return BackupOperations.now(engine, context, request.argument().isPresent());
            })
        .onOtherNodes();
  }
}
