package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.FleetPlan;
import io.ec2cluster.rds.internal.plan.FleetPlanner;
import io.ec2cluster.rds.internal.plan.ScalingRequest;
import io.ec2cluster.rds.internal.readers.ReplicaHealth;
import java.util.List;

/** What a command asks for, in place of the size that load and schedule would give. */
public sealed interface Goal {

  /**
   * What is left to do to a fleet.
   *
   * @throws io.ec2cluster.RefusedException if a safety rule forbids it
   */
  FleetPlan plan(Ownership ownership, Fleet fleet, ReplicaHealth health);

  /** Whether the plan can depend on the replicas' lags. */
  default boolean needsLags(Ownership ownership, Fleet fleet) {
    return false;
  }

  default ClassChangeTime when() {
    return ClassChangeTime.IMMEDIATELY;
  }

  /** The first replicas of the list exist, in their classes, and no others. */
  record Replicas(ScalingRequest request) implements Goal {
    @Override
    public FleetPlan plan(Ownership ownership, Fleet fleet, ReplicaHealth health) {
      return FleetPlanner.plan(ownership, fleet, health, request);
    }

    @Override
    public boolean needsLags(Ownership ownership, Fleet fleet) {
      return FleetPlanner.needsLags(ownership, fleet, request);
    }

    @Override
    public ClassChangeTime when() {
      return request.when();
    }
  }

  /** One instance has a class. */
  record InstanceClass(String id, String to, ClassChangeTime when) implements Goal {
    @Override
    public FleetPlan plan(Ownership ownership, Fleet fleet, ReplicaHealth health) {
      return FleetPlan.keeping(
          id,
          fleet.find(id).flatMap(found -> FleetPlanner.classChange(found, to, when)).stream()
              .toList());
    }
  }

  /** One replica follows nobody, and gets no readers. */
  record Promotion(String id) implements Goal {
    @Override
    public FleetPlan plan(Ownership ownership, Fleet fleet, ReplicaHealth health) {
      return FleetPlan.keeping(id, List.of());
    }
  }
}
