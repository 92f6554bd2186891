package io.ec2cluster.rds.internal.plan;

import com.google.common.collect.Lists;
import io.ec2cluster.RefusedException;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.FleetAction.ChangeClass;
import io.ec2cluster.rds.internal.plan.FleetAction.Create;
import io.ec2cluster.rds.internal.plan.FleetAction.Remove;
import io.ec2cluster.rds.internal.plan.FleetAction.Remove.Reason;
import io.ec2cluster.rds.internal.readers.ReplicaHealth;
import io.ec2cluster.rds.internal.settings.MasterSettings;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.rds.internal.settings.ReplicaSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides what to do. The result depends only on the configuration, the fleet, its health and the
 * request. For one use, by one thread.
 */
public final class FleetPlanner {
  private final Ownership ownership;
  private final RdsClusterSettings settings;
  private final Fleet fleet;
  private final ScalingRequest demand;
  private final List<ReplicaSettings> order;
  private final int wanted;
  private final List<FleetAction> master = new ArrayList<>();
  private final List<Create> creations = new ArrayList<>();
  private final List<String> kept = new ArrayList<>();
  private final List<ChangeClass> classChanges = new ArrayList<>();
  private final List<Remove> removals = new ArrayList<>();
  private final List<String> departing = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private FleetPlanner(
      Ownership ownership, Fleet fleet, ScalingRequest demand, List<ReplicaSettings> order) {
    this.ownership = ownership;
    this.settings = ownership.settings();
    this.fleet = fleet;
    this.demand = demand;
    this.order = order;
    this.wanted = Math.min(demand.replicas(settings), order.size());
  }

  /**
   * Makes the plan.
   *
   * @throws io.ec2cluster.RefusedException if a safety rule forbids the request
   */
  public static FleetPlan plan(
      Ownership ownership, Fleet fleet, ReplicaHealth health, ScalingRequest demand) {
    return plan(ownership, fleet, health, demand, ownership.settings().replicas());
  }

  /**
   * The same for another order of preference than the configuration's. Replicas that it lacks are
   * left alone.
   */
  public static FleetPlan plan(
      Ownership ownership,
      Fleet fleet,
      ReplicaHealth health,
      ScalingRequest demand,
      List<ReplicaSettings> order) {
    return new FleetPlanner(ownership, fleet, demand, order).plan(health);
  }

  /** Whether the plan can depend on the lags: some replicas are wanted, and others are not. */
  public static boolean needsLags(Ownership ownership, Fleet fleet, ScalingRequest demand) {
    FleetPlanner planner =
        new FleetPlanner(ownership, fleet, demand, ownership.settings().replicas());
    planner.planUnlisted();
    planner.planAboveLimit();
    return planner.wanted > 0 && !planner.removals.isEmpty();
  }

  private FleetPlan plan(ReplicaHealth health) {
    PlanRules.checkFloor(ownership, demand.replicas(settings));
    planMaster();
    planWanted();
    planUnlisted();
    planAboveLimit();
    keepSubstitutes(health);
    new PlanRules(ownership, fleet).checkSource(creations, removals);
    return new FleetPlan(master, creations, kept, classChanges, removals, departing, notes);
  }

  private void planMaster() {
    MasterSettings configured = settings.master();
    if (fleet.master().isEmpty()) {
      PlanRules.checkNobodyFollows(ownership, fleet);
      String snapshot = PlanRules.snapshotToRestore(ownership, demand);
      master.add(new FleetAction.Restore(configured.instanceId(), snapshot));
    } else {
      classChange(fleet.master().get()).ifPresent(master::add);
    }
  }

  /** The first replicas of the order are wanted. */
  private void planWanted() {
    for (ReplicaSettings replica : order.subList(0, wanted)) {
      Optional<DbInstance> found = fleet.find(replica.id());
      kept.add(replica.id());
      if (found.isEmpty()) {
        creations.add(new Create(replica));
        continue;
      }
      PlanRules.checkFollows(ownership, found.get(), fleet.master());
      if (found.get().isBeingDeleted()) {
        notes.add(replica.id() + " is being deleted: it is created again once it is gone");
        creations.add(new Create(replica));
      } else if (!found.get().isInTrouble()) {
        classChange(found.get()).ifPresent(classChanges::add);
      }
    }
  }

  /** Replicas that are not listed are removed before those that are. */
  private void planUnlisted() {
    for (DbInstance other : fleet.others().values()) {
      if (!ownership.isListed(other.id())) {
        planUnlisted(other);
      }
    }
  }

  private void planUnlisted(DbInstance other) {
    boolean follows = fleet.followsMaster(other);
    if (!follows || !ownership.isMarked(other)) {
      if (follows) {
        notes.add(
            "%s follows %s and is not ours: neither listed nor marked %s=%s. It is left alone"
                .formatted(
                    other.id(),
                    settings.master().instanceId(),
                    Ownership.CLUSTER_TAG,
                    ownership.cluster()));
      }
    } else if (demand.prune()) {
      remove(other, Reason.NOT_LISTED);
    } else if (!other.isBeingDeleted()) {
      notes.add(
          "%s is ours and the configuration does not list it any more: --prune removes it"
              .formatted(other.id()));
    }
  }

  /** Listed replicas are removed from the end of the list. */
  private void planAboveLimit() {
    for (int i = order.size() - 1; i >= wanted; i--) {
      Optional<DbInstance> found = fleet.find(order.get(i).id());
      if (found.isEmpty()) {
        continue;
      }
      if (fleet.master().isPresent() && ownership.isOurs(found.get(), fleet.master().get())) {
        remove(found.get(), Reason.ABOVE_LIMIT);
      } else {
        notes.add(
            "%s is left alone, though it is above the %d that are wanted: it is no replica of %s (%s)"
                .formatted(
                    found.get().id(),
                    wanted,
                    settings.master().instanceId(),
                    found.get().description()));
      }
    }
  }

  /**
   * For each wanted replica that is not sound, a better one stays. The wanted one is not deleted in
   * its place: two runs that see different lags could then delete both.
   */
  private void keepSubstitutes(ReplicaHealth health) {
    Comparator<DbInstance> bestFirst = Comparator.comparing(health::grade);
    List<DbInstance> worstFirst =
        kept.stream()
            .flatMap(id -> fleet.find(id).stream())
            .filter(replica -> !replica.isBeingDeleted())
            .sorted(bestFirst.reversed())
            .toList();
    for (DbInstance replica : worstFirst) {
      Lists.reverse(removals).stream()
          .flatMap(removal -> fleet.find(removal.instance()).stream())
          .filter(other -> bestFirst.compare(other, replica) < 0)
          .min(bestFirst.thenComparing(other -> !other.isAvailable()))
          .ifPresent(better -> keep(better.id(), health.describe(replica)));
    }
  }

  private void keep(String id, String reason) {
    removals.removeIf(removal -> removal.instance().equals(id));
    kept.add(id);
    notes.add("%s is kept for the readers, because %s".formatted(id, reason));
  }

  private void remove(DbInstance replica, Reason reason) {
    if (replica.isBeingDeleted()) {
      departing.add(replica.id());
    } else {
      removals.add(new Remove(replica.id(), reason));
    }
  }

  private Optional<ChangeClass> classChange(DbInstance instance) {
    Optional<String> wantedClass = ownership.wantedClass(instance);
    wantedClass.ifPresent(to -> noteKeptClass(instance, to));
    return wantedClass.flatMap(to -> classChange(instance, to, demand.when()));
  }

  /**
   * The change that gives an instance a class, unless it has it. For the maintenance window it is
   * enough that the change is queued.
   *
   * @throws RefusedException if the change would take the instance's pending modifications along
   */
  public static Optional<ChangeClass> classChange(
      DbInstance instance, String to, ClassChangeTime when) {
    boolean queued = instance.pendingClass().equals(Optional.of(to));
    if (instance.hasClass(to) || (queued && when == ClassChangeTime.MAINTENANCE_WINDOW)) {
      return Optional.empty();
    }
    Optional<String> objection = instance.againstClassChange();
    if (when == ClassChangeTime.IMMEDIATELY && objection.isPresent()) {
      throw new RefusedException(objection.get());
    }
    return Optional.of(new ChangeClass(instance.id(), instance.instanceClass(), to));
  }

  private void noteKeptClass(DbInstance instance, String to) {
    Optional<String> configured = settings.configuredClass(instance.id());
    if (configured.isPresent() && !configured.get().equals(to)) {
      notes.add(
          "%s keeps the class %s that modify-instance gave it; the configuration's is %s: 'rds modify-instance %s --as-configured' goes back to that"
              .formatted(instance.id(), to, configured.get(), instance.id()));
    }
  }
}
