package io.ec2cluster.internal.commands.role;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.StrandedClients;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The plan of {@code rejoin}. It stops the engine, which must not run as a primary without the
 * record, aligns its data with the present primary, and starts it as a replica.
 */
final class RejoinPlan {
  private final OperationContext context;
  private final EngineNode node;
  private final Candidate candidate;
  private final RoleTransfer transfer;
  private final LocalEngine local;

  RejoinPlan(LocalEngine local, Candidate candidate, RoleTransfer transfer) {
    this.context = local.context();
    this.node = local.node();
    this.candidate = candidate;
    this.transfer = transfer;
    this.local = local;
  }

  /** The plan, based on the present state of the zone. */
  Plan plan(Rejoining asked) {
    RoleRecord record = RoleSteps.required(context, transfer.observe(), ": run 'ec2cluster init'");
    if (record.isOwnedBy(candidate.self().instanceId())) {
      throw new RefusedException(
          ("the role record names this node (%s, epoch %s): run 'ec2cluster init', there is "
                  + "nobody to rejoin")
              .formatted(record.state().label(), record.epoch()));
    }
    if (!RolePhase.isPublished(record)) {
      throw new RefusedException(
          record.owner()
              + " is not published ("
              + record.state().label()
              + "): there is no primary to rejoin yet. See 'ec2cluster status', and run again");
    }
    DataEpoch dataEpoch = new DataEpoch(context);
    Rejoining how =
        dataEpoch.isOutdatedBy(record)
            ? new Rejoining(true, asked.discard() || record.restoreDiscards())
            : asked;
    Leader leader = Leader.of(record);
    context.reportRole(Role.REPLICA, leader.epoch());
    Supplier<Assignment> assignment = () -> RoleSteps.following(context.names(), leader);
    Duration deadline = context.settings().roleDeadline();
    RoleSteps steps =
        new RoleSteps(local, "rejoin", candidate, () -> Optional.of(assignment.get()));
    Plan.Builder plan = Plan.builder();
    if (isReplica() && !how.reclone()) {
      StrandedClients.find(context, node)
          .filter(clients -> clients.areAllDue(record))
          .flatMap(clients -> clients.step(record))
          .ifPresent(plan::step);
      plan.steps(RoleSteps.follow(context, node, assignment));
      steps.joinPool(plan, assignment, deadline);
      steps.become(plan, Role.REPLICA);
    } else {
      ReaderPool.find(context, node).ifPresent(pool -> planPoolLeave(plan, pool));
      plan.steps(node.stop()).steps(steps.demoting(node.rejoin(assignment, how), assignment));
      if (dataEpoch.isOutdatedBy(record)) {
        plan.step(dataEpoch.step(assignment));
      }
      steps.startReplica(plan, assignment, deadline);
    }
    steps.end(plan);
    return plan.build();
  }

  /**
   * Takes this node out of the pool while its data is being repaired. It joins again at the end.
   */
  private void planPoolLeave(Plan.Builder plan, ReaderPool pool) {
    if (pool.view().of(candidate.self().instanceId()).isPresent()) {
      plan.step(
          Step.named("leave the replica pool")
              .description("Let readers go elsewhere while this node is out of service")
              .action(step -> {
                if (pool.leave(pool.view(), false) == PoolDeparture.Kind.LAST) {
                  step.skipped("stays in " + pool.name() + ", which has no other healthy replica");
                }
              }));
    }
  }

  /**
   * Whether the engine already runs as a replica. Then it only has to follow the present primary.
   */
  private boolean isReplica() {
    return node.probe().role().equals(Optional.of(Role.REPLICA));
  }
}
