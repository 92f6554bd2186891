package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.api.RequestOutcome;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.FleetAction.Remove;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes replicas. Right before a replica is deleted, this checks again that it is ours, because
 * it may have been promoted since the plan was made.
 *
 * @param ownership the cluster and what belongs to it
 * @param api RDS
 * @param waiter pauses while RDS is not ready
 * @param source plans again
 * @param plan the plan; at least keep-at-least of the replicas that stay must be available
 * @param pool leads the readers, if there is a pool
 */
record ReplicaRemoval(
    Ownership ownership,
    RdsApi api,
    FleetWaiter waiter,
    PlanSource source,
    FleetPlan plan,
    Optional<PoolSteps> pool) {
  Step delete(Remove removal) {
    String id = removal.instance();
    return Step.named("remove " + id)
        .description("Delete the replica %s: %s".formatted(id, removal.reason().description()))
        .action(step -> delete(step, id));
  }

  /** Runs a step only if the readers can still do without the replicas that are to go. */
  Step unlessNeeded(Step next) {
    return next.withAction(
        step -> {
          checkNotNeeded(step, waiter.poll());
          next.action().run(step);
        });
  }

  /**
   * A replica that stays may have broken since the plan was made. Its substitute gets readers
   * again.
   */
  private void checkNotNeeded(StepContext step, Fleet fleet) throws InterruptedException {
    if (fleet.master().isEmpty()) {
      return;
    }
    FleetPlan now = source.plan(fleet);
    List<String> needed =
        plan.removals().stream().map(FleetAction::instance).filter(now.kept()::contains).toList();
    if (needed.isEmpty()) {
      return;
    }
    if (pool.isPresent()) {
      pool.get().reconciler().reconcileFor(step, now.kept());
    }
    if (source.proxy().isPresent()) {
      source.proxy().get().relist(step, needed);
    }
    checkHealth(fleet);
    throw new DeadlineException(
        "the replicas have changed since the plan was made: %s. The same command continues when it is run again"
            .formatted(String.join("; ", now.notes())));
  }

  private void checkHealth(Fleet fleet) {
    plan.kept().forEach(id -> fleet.find(id).ifPresent(waiter::checkHealth));
  }

  /** Returns once RDS has begun. */
  private void delete(StepContext step, String id) throws InterruptedException {
    while (true) {
      Fleet fleet = waiter.poll();
      Optional<DbInstance> replica = fleet.find(id);
      if (replica.isEmpty() || replica.get().isBeingDeleted()) {
        return;
      }
      Optional<String> obstacle = whyOwnerUnknown(replica.get(), fleet).or(() -> tooFewLeft(fleet));
      checkNotNeeded(step, fleet);
      if (obstacle.isPresent()) {
        checkHealth(fleet);
      } else {
        checkStillPlanned(id, fleet);
        checkNoReaders(id, fleet);
        if (api.delete(id) != RequestOutcome.NOT_NOW) {
          return;
        }
        obstacle = Optional.of("it is " + replica.get().state() + ", in which RDS deletes nothing");
      }
      waiter.pauseFor(step, "%s is not deleted yet: %s".formatted(id, obstacle.get()));
    }
  }

  /**
   * If there are more replicas to remove now, somebody else is working towards another number. Two
   * plans that are each half done would not make a usable fleet.
   */
  private void checkStillPlanned(String id, Fleet fleet) {
    Set<String> planned =
        plan.removals().stream().map(FleetAction::instance).collect(Collectors.toSet());
    List<String> more =
        source.plan(fleet).removals().stream()
            .map(FleetAction::instance)
            .filter(instance -> !planned.contains(instance) && !plan.kept().contains(instance))
            .toList();
    if (!more.isEmpty()) {
      throw new DeadlineException(
          "%s is not deleted: %s was not there when the plan was made, and is above what is asked for here: somebody else changes the fleet. The same command continues when it is run again"
              .formatted(id, String.join(", ", more)));
    }
  }

  private void checkNoReaders(String id, Fleet fleet) {
    if (source.serving(fleet).contains(id)) {
      throw new DeadlineException(
          "%s is not deleted, because it gets readers again: somebody else changes the fleet. If 'rds run' looks after this cluster, change the size in its configuration"
              .formatted(id));
    }
  }

  /** Readers need enough replicas to read from. */
  private Optional<String> tooFewLeft(Fleet fleet) {
    long usable = plan.kept().stream().filter(fleet::isAvailable).count();
    int floor = ownership.settings().floor();
    return usable < floor
        ? Optional.of(
            "%d of the replicas that stay are available, keep-at-least is %d"
                .formatted(usable, floor))
        : Optional.empty();
  }

  /**
   * Why it is not known whether the replica is ours; empty if it is ours. If it is not, the
   * operation ends.
   */
  private Optional<String> whyOwnerUnknown(DbInstance replica, Fleet fleet) {
    if (fleet.master().isEmpty()) {
      return Optional.of("RDS does not show " + ownership.settings().master().instanceId());
    }
    if (!ownership.isOurs(replica, fleet.master().get())) {
      throw new RefusedException(
          "%s is no replica of %s that is ours any more (%s): it is not deleted"
              .formatted(
                  replica.id(), ownership.settings().master().instanceId(), replica.description()));
    }
    PlanRules.checkRemovable(replica);
    return Optional.empty();
  }
}
