package io.ec2cluster.rds.internal.readers;

import com.google.common.collect.Maps;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.role.Departure;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /** Adds the master if it can serve, and takes replicas out in the same change. */
  void join(StepContext step, PoolView view, Fleet fleet, Set<String> leaving)
      throws InterruptedException {
    Optional<DbInstance> master = fleet.readableMaster();
    if (master.isPresent()) {
      pool.replace(view, Map.of(view.fallbackId(), master.get()), leaving);
      step.note(
          "the master %s is in the reader pool %s until a replica can serve"
              .formatted(master.get().id(), pool));
    }
  }

  /** Takes replicas out. The master takes their place if no fit member would be left. */
  Departure.Kind replace(
      StepContext step, PoolView view, Fleet fleet, Set<String> ids, Predicate<String> fit)
      throws InterruptedException {
    Departure.Kind kind = pool.leave(view, ids, fit, false);
    if (kind != Departure.Kind.LAST || fleet.readableMaster().isEmpty()) {
      return kind;
    }
    join(step, view, fleet, ids);
    return Departure.Kind.LEAVES;
  }

  /** Takes the master out, and adds replicas in the same change. */
  void leave(StepContext step, PoolView view, Fleet fleet, List<String> ids)
      throws InterruptedException {
    pool.replace(
        view, Maps.toMap(ids, id -> fleet.find(id).orElseThrow()), Set.of(view.fallbackId()));
    step.note("the master is out of the reader pool " + pool);
  }
}
