package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.readers.HaproxyReconciler;
import io.ec2cluster.rds.internal.readers.LagReader;
import io.ec2cluster.rds.internal.readers.ReaderPool;
import io.ec2cluster.rds.internal.readers.ReplicaHealth;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Takes the snapshot that {@link FleetPlanner} decides on. The lags are read only if they matter.
 */
public record PlanSource(
    Ownership ownership,
    ScalingRequest demand,
    Supplier<LagReader> lags,
    Optional<ReaderPool> pool,
    Optional<HaproxyReconciler> proxy) {
  /** The plan for a fleet, by the present health of its replicas. */
  public FleetPlan plan(Fleet fleet) {
    ReplicaHealth health =
        FleetPlanner.needsLags(ownership, fleet, demand)
            ? new ReplicaHealth(lags.get().read(fleet), serving(fleet))
            : ReplicaHealth.WITHOUT_LAGS;
    return FleetPlanner.plan(ownership, fleet, health, demand);
  }

  /** The instances that the pool or HAProxy leads readers to. */
  Set<String> serving(Fleet fleet) {
    Set<String> serving = new HashSet<>();
    pool.ifPresent(found -> serving.addAll(found.view().ours(fleet)));
    proxy.ifPresent(found -> serving.addAll(found.file().servers()));
    return serving;
  }
}
