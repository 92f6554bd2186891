package io.ec2cluster.rds.internal.plan;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.readers.PoolReconciler;
import io.ec2cluster.rds.internal.readers.PoolRemoval;
import io.ec2cluster.rds.internal.readers.PoolView;
import io.ec2cluster.rds.internal.readers.ReaderPool;
import io.ec2cluster.role.ReplicaPool;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The steps of a plan that concern the reader pool.
 *
 * @param view the pool before anything is done
 * @param fleet the instances at the same time
 * @param reconciler adds replicas
 * @param exit leads readers away from them
 */
public record PoolSteps(PoolView view, Fleet fleet, PoolReconciler reconciler, PoolRemoval exit) {
  /**
   * Reads the pool.
   *
   * @throws io.ec2cluster.RefusedException if something else has its name
   */
  public static PoolSteps of(
      ReaderPool pool,
      Ownership ownership,
      RdsApi api,
      FleetWaiter waiter,
      List<String> kept,
      Fleet fleet) {
    PoolReconciler reconciler = new PoolReconciler(pool, ownership, api, waiter, kept);
    return new PoolSteps(
        pool.view().checked(),
        fleet,
        reconciler,
        new PoolRemoval(pool, reconciler, ownership, waiter));
  }

  /** Notes about the pool for the user. */
  public List<String> notes() {
    return Stream.concat(view.notes(fleet).stream(), reconciler.notes(view, fleet).stream())
        .toList();
  }

  /** Repairs the pool before anything else is done. */
  List<Step> repair(List<FleetAction.ChangeClass> changes) {
    Set<String> leaving =
        changes.stream()
            .map(FleetAction.ChangeClass::instance)
            .collect(ImmutableSet.toImmutableSet());
    return reconciler.repair(view, fleet, leaving).stream().toList();
  }

  /** Waits for the wanted replicas, and adds each when it is available and has caught up. */
  void awaitAndJoin(StepContext step) throws InterruptedException {
    reconciler.awaitAndJoin(step, fleet, WaitConditions.availableOrInTrouble());
  }

  /** The steps before all removals. */
  List<Step> leaving(List<FleetAction.Remove> removals) {
    return removals.isEmpty()
        ? List.of()
        : List.of(exit.leaving(removals.stream().map(FleetAction::instance).toList()));
  }

  /** The step before one removal. */
  Step awaitDnsExpiry(FleetAction.Remove removal) {
    return exit.awaitDnsExpiryStep(removal.instance());
  }

  /** The step that adds a replica again, if an earlier run has left it out. */
  public List<Step> rejoinSteps(DbInstance replica) {
    return (reconciler.holds(view, replica) && !view.hasFallback()) || !replica.isAvailable()
        ? List.of()
        : List.of(exit.rejoinStep(replica.id()));
  }

  /**
   * The step before a promotion. It does not wait for readers, because the promotion may be urgent.
   */
  public Step beforePromotion(String id) {
    return exit.leavingFirst(id, "it is promoted");
  }

  /** The step after a promotion. */
  public Step afterPromotion(String id) {
    return exit.leavingForGood(id);
  }

  /** Whether an instance is in the pool, whatever its address and weight there. */
  public boolean names(String id) {
    return ReplicaPool.of(view.members(), id).isPresent();
  }

  /** An immediate change of class, with the steps before and after it. */
  public List<Step> whileOutOfPool(String id, Step change) {
    return Stream.of(
            exit.leavingFirst(id, "its class changes"),
            exit.awaitDnsExpiryStep(id),
            change,
            exit.rejoinStep(id))
        .toList();
  }
}
