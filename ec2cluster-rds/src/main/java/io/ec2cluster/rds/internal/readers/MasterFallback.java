package io.ec2cluster.rds.internal.readers;

import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.role.Departure;
import io.ec2cluster.spi.StepContext;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the master in the reader pool while no replica can serve, so that the name always exists.
 */
record MasterFallback(ReaderPool pool) {
  /** Whether the master could serve readers, and is not in the pool with its present endpoint. */
  boolean canJoin(PoolView view, Fleet fleet) {
    return fleet
        .readableMaster()
        .filter(master -> !pool.holds(view, view.fallbackId(), master))
        .isPresent();
  }

  void join(StepContext step, PoolView view, Fleet fleet) throws InterruptedException {
    if (canJoin(view, fleet)) {
      DbInstance master = fleet.readableMaster().orElseThrow();
      pool.join(view.fallbackId(), master.endpoint().orElseThrow());
      step.note(
          "the master %s is in the reader pool %s until a replica can serve"
              .formatted(master.id(), pool));
    }
  }

  /** Takes replicas out. The master joins first if no fit member would be left. */
  Departure.Kind replace(
      StepContext step, PoolView view, Fleet fleet, Set<String> ids, Predicate<String> fit)
      throws InterruptedException {
    Departure.Kind kind = pool.leave(view, ids, fit, false);
    if (kind != Departure.Kind.LAST || fleet.readableMaster().isEmpty()) {
      return kind;
    }
    join(step, view, fleet);
    return pool.leave(pool.view(), ids, fit.or(view.fallbackId()::equals), false);
  }

  /** Takes the master out if a fit replica is in the pool. */
  void leave(StepContext step, Predicate<String> fit) throws InterruptedException {
    PoolView view = pool.view();
    if (pool.leave(view, Set.of(view.fallbackId()), fit, false) == Departure.Kind.LEAVES) {
      step.note("the master is out of the reader pool " + pool);
    }
  }
}
