package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.BootGuardSteps;
import io.ec2cluster.postgres.internal.steps.SettingsSteps;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import java.util.Optional;

/**
 * The parts of {@code init} that a replica with freshly installed data needs while no primary is
 * published. Make this after the installation, which changes the node's programs.
 */
final class ReplicaStart {
  private final OperationContext context;
  private final Server server;
  private final LocalEngine local;
  private final Assignment assignment;
  private final RoleSteps steps;

  ReplicaStart(UpgradingNode node, RoleRecord record) {
    this.context = node.context();
    this.server = node.server();
    this.local = LocalEngine.of(context, node.engine());
    this.assignment = assignment(context, record);
    this.steps =
        new RoleSteps(
            local,
            UpgradeOperation.ID,
            new LocalCandidate(context).of(local.node()),
            () -> Optional.of(assignment));
  }

  /** Following the record's owner, published or not. */
  static Assignment assignment(OperationContext context, RoleRecord record) {
    if (RolePhase.isPublished(record)) {
      return RoleSteps.following(context.names(), Leader.of(record));
    }
    PrimaryLocation owner =
        new PrimaryLocation(
            record.owner().instanceId(),
            record.owner().address(),
            record.owner().port(),
            record.dataIdentity(),
            Optional.empty(),
            /* published= */ false);
    return new Assignment(Role.REPLICA, record.epoch(), false, context.names(), owner);
  }

  /** Needs no primary, so that this replica can be promoted if that has died. */
  Plan alone() {
    Plan.Builder plan =
        Plan.builder()
            .steps(new SettingsSteps(server, Role.REPLICA, () -> assignment).steps())
            .step(new BootGuardSteps(server).step())
            .steps(steps.start(Role.REPLICA, () -> assignment));
    new EnginePresence(context, local.node()).reportAtEndOf(plan);
    return plan.build();
  }

  /**
   * For the running replica. Commits wait only for members of the pool, and only they take over.
   */
  Plan streaming() {
    Plan.Builder plan =
        Plan.builder()
            .step(
                Step.named("wake the server")
                    .description("End its pause between two attempts to connect")
                    .action(step -> server.control().reload()))
            .steps(RoleSteps.follow(context, local.node(), () -> assignment));
    steps.joinPool(plan, () -> assignment, server.settings().connectTimeout());
    return plan.build();
  }
}
