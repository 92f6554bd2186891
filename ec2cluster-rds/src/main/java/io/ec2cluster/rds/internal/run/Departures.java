package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.plan.ConnectionCounter.Count;
import io.ec2cluster.rds.internal.plan.FleetAction;
import io.ec2cluster.rds.internal.plan.FleetPlan;
import io.ec2cluster.rds.internal.run.Conditions.Condition;
import io.ec2cluster.rds.internal.run.Decision.Change;
import io.ec2cluster.rds.internal.settings.DrainSettings;
import io.ec2cluster.spi.TimeLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides the next step for replicas that leave their readers, to be deleted or to change their
 * class. One leaves at a time.
 *
 * <p>A replica is taken out of the routes, and then stamped. Each later pass decides anew whether
 * it should still go. A pass that finds it in a route again stamps it again, so the waits always
 * count from when its readers were last led away.
 */
final class Departures {

  /** Without a section {@code drain}, connections hold a replica only for a while. */
  private static final DrainSettings USUAL_DRAIN =
      new DrainSettings(Duration.ofMinutes(10), Optional.empty(), true);

  /** How long a person has for looking at a replica that is beyond repair, or for protecting it. */
  private static final Duration GRACE = Duration.ofMinutes(30);

  /** The replicas that must get no readers. */
  final Set<String> out = new TreeSet<>();

  final List<Change> beforeRouting = new ArrayList<>();
  final List<Change> afterRouting = new ArrayList<>();
  final List<String> notes = new ArrayList<>();

  private final Snapshot snapshot;
  private final Conditions conditions;
  private final List<DbInstance> replicas;

  Departures(Snapshot snapshot, Conditions conditions) {
    this.snapshot = snapshot;
    this.conditions = conditions;
    this.replicas =
        snapshot.fleet().others().values().stream()
            .filter(
                replica ->
                    conditions.of(replica.id()) != Condition.FOREIGN
                        && conditions.of(replica.id()) != Condition.ABSENT)
            .toList();
  }

  void decide(Optional<FleetPlan> plan, Size size) {
    replicas.stream().filter(this::isResizing).forEach(replica -> out.add(replica.id()));
    if (plan.isPresent()
        && snapshot.fleet().readableMaster().isPresent()
        && snapshot.knowsAllRoutes()) {
      if (out.isEmpty()
          && plan.get().kept().stream().allMatch(id -> conditions.of(id) == Condition.SOUND)) {
        next(plan.get(), size);
      }
      replicas.stream()
          .filter(
              replica ->
                  conditions.of(replica.id()) == Condition.BEYOND_REPAIR
                      && replica.isRemovable()
                      && snapshot.ownership().isListed(replica.id()))
          .forEach(this::discard);
    }
    for (DbInstance replica : replicas) {
      if (!out.contains(replica.id()) && !replica.isBeingDeleted()) {
        callBack(replica);
      }
    }
  }

  private void next(FleetPlan plan, Size size) {
    Optional<DbInstance> surplus =
        plan.removals().stream()
            .map(removal -> instance(removal.instance()))
            .filter(replica -> conditions.of(replica.id()) != Condition.COMING)
            .min(Comparator.comparing(replica -> since(replica, Stamp.REMOVE).isEmpty()));
    if (surplus.isPresent() && size.enough()) {
      if (replicas.stream().noneMatch(DbInstance::isBeingDeleted)) {
        remove(surplus.get());
      }
      return;
    }
    for (FleetAction.ChangeClass change : plan.classChanges()) {
      if (conditions.wasAskedToResize(instance(change.instance()))) {
        notes.add(
            "%s did not get the class %s; that is tried again each hour"
                .formatted(change.instance(), change.to()));
        return;
      }
    }
    plan.classChanges()
        .forEach(change -> instance(change.instance()).againstClassChange().ifPresent(notes::add));
    plan.classChanges().stream()
        .filter(change -> instance(change.instance()).pending().isEmpty())
        .filter(change -> instance(change.instance()).state().equals("available"))
        .filter(change -> LoadTarget.isKnown(snapshot, change.instance()))
        .min(
            Comparator.comparing(
                change -> since(instance(change.instance()), Stamp.RESIZE).isEmpty()))
        .ifPresent(this::resize);
  }

  private void remove(DbInstance replica) {
    Optional<Instant> quiet = leadAway(replica, Stamp.REMOVE, "it is not needed");
    if (quiet.isEmpty()) {
      return;
    }
    DrainSettings drain = snapshot.settings().drain().orElse(USUAL_DRAIN);
    Optional<Count> count = Optional.ofNullable(snapshot.clients().get(replica.id()));
    String connections =
        count.map(found -> "" + found.clients()).orElse("an unknown number of") + " connections";
    if (count.isPresent() && count.get().isZeroSince(quiet.get())) {
      delete(replica, "nobody is connected to it");
    } else if (snapshot.isWithin(drain.deadline(), quiet.get())) {
      notes.add("%s is draining, and has %s".formatted(replica.id(), connections));
    } else if (drain.force() || (count.isPresent() && count.get().isIdle(drain))) {
      delete(replica, "the drain's deadline is over, so this closes " + connections);
    } else {
      notes.add(
          "%s has %s after drain.deadline, so the fleet cannot shrink. Close them, or set drain.force: true"
              .formatted(replica.id(), connections));
    }
  }

  private void discard(DbInstance replica) {
    Optional<Instant> quiet =
        leadAway(
            replica,
            Stamp.REMOVE,
            "it is beyond repair, and is deleted in %s unless it gets deletion protection"
                .formatted(TimeLimit.rounded(GRACE)));
    if (quiet.isPresent() && !snapshot.isWithin(GRACE, quiet.get())) {
      delete(replica, "it is beyond repair");
    }
  }

  private void delete(DbInstance replica, String why) {
    beforeRouting.add(
        new Change(
            "delete %s: %s".formatted(replica.id(), why), (fleet, now) -> fleet.delete(replica)));
  }

  private void resize(FleetAction.ChangeClass change) {
    DbInstance replica = instance(change.instance());
    if (leadAway(replica, Stamp.RESIZE, "its class is to be " + change.to()).isPresent()) {
      beforeRouting.add(
          new Change(
              "change the class of %s to %s".formatted(replica.id(), change.to()),
              (fleet, now) -> fleet.changeClass(replica, change.to())));
      beforeRouting.add(
          Change.stamp(
              "record that %s was asked to change".formatted(replica.id()),
              replica,
              Stamp.LEAVE,
              Stamp.RESIZING));
    }
  }

  /** Keeps readers away. Returns since when no new ones can arrive; empty while they can. */
  private Optional<Instant> leadAway(DbInstance replica, String purpose, String why) {
    out.add(replica.id());
    Optional<Instant> since = since(replica, purpose);
    if (since.isPresent() && !snapshot.mayLeadTo(replica.id())) {
      return quietSince(since.get());
    }
    if (since.isPresent()) {
      // If this pass dies after the routing, the old stamp must not count.
      beforeRouting.add(
          Change.stamp(
              "start the wait for %s anew".formatted(replica.id()), replica, Stamp.LEAVE, purpose));
    }
    afterRouting.add(
        Change.stamp("drain %s: %s".formatted(replica.id(), why), replica, Stamp.LEAVE, purpose));
    return Optional.empty();
  }

  private Optional<Instant> quietSince(Instant stamped) {
    return Optional.of(stamped.plus(snapshot.routeDelay())).filter(snapshot.now()::isAfter);
  }

  /** Ends a departure that is no longer wanted. */
  private void callBack(DbInstance replica) {
    Optional<Instant> since = since(replica, Stamp.REMOVE).or(() -> since(replica, Stamp.RESIZE));
    if (since.isPresent()
        || (since(replica, Stamp.RESIZING).isPresent()
            && conditions.of(replica.id()) == Condition.SOUND
            && snapshot.ownership().wantedClass(replica).filter(replica::hasClass).isPresent())) {
      beforeRouting.add(
          Change.stamp("end the drain of " + replica.id(), replica, Stamp.LEAVE, Stamp.ENDED));
    }
    // Another controller may be deleting it right now. The next pass will see that.
    if (since.flatMap(this::quietSince).isPresent() && !conditions.serves(replica.id())) {
      out.add(replica.id());
    }
  }

  /** RDS still says "available" for a while after it has accepted the change. */
  private boolean isResizing(DbInstance replica) {
    return replica.pendingClass().isPresent()
        && since(replica, Stamp.RESIZING)
            .or(() -> since(replica, Stamp.RESIZE))
            .filter(this::isRecent)
            .isPresent();
  }

  private boolean isRecent(Instant asked) {
    return snapshot.isWithin(Conditions.RESIZE_TIME, asked);
  }

  static Optional<Instant> since(DbInstance replica, String purpose) {
    return Stamp.since(replica, Stamp.LEAVE, purpose);
  }

  private DbInstance instance(String id) {
    return snapshot.fleet().find(id).orElseThrow();
  }
}
