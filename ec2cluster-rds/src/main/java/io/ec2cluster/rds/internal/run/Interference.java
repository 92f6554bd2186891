package io.ec2cluster.rds.internal.run;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.plan.FleetAction;
import io.ec2cluster.rds.internal.plan.FleetPlan;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Notices that somebody else works towards another fleet. A command then ends instead of undoing
 * that work: two plans that are each half done would not make a usable fleet.
 */
final class Interference {

  /** How many polls in a row must show it. One or two may be out of date. */
  private static final int POLLS = 6;

  private static final String REPEAT = "The same command continues when it is run again";

  private final List<String> planned;
  private final Set<String> removable;
  private final Set<String> existed = new HashSet<>();
  private int polls;

  Interference(FleetPlan first, Fleet fleet) {
    this.planned = first.removals().stream().map(FleetAction::instance).toList();
    this.removable = new HashSet<>(planned);
    removable.addAll(first.kept());
    remember(fleet);
  }

  private void remember(Fleet fleet) {
    removable.removeIf(id -> existed.contains(id) && !isAlive(id, fleet));
    Stream.concat(fleet.master().stream(), fleet.others().values().stream())
        .filter(instance -> !instance.isBeingDeleted())
        .forEach(instance -> existed.add(instance.id()));
  }

  /**
   * Whether a pass would undo somebody's work, and so must change nothing.
   *
   * @throws DeadlineException once that is certain
   * @throws RefusedException if a replica that was to go has been promoted
   */
  boolean isSuspected(Snapshot snapshot, FleetPlan plan) {
    Fleet fleet = snapshot.fleet();
    planned.forEach(id -> fleet.find(id).ifPresent(replica -> checkLeaving(replica, snapshot)));
    Optional<String> finding = removed(plan, fleet).or(() -> added(plan));
    remember(fleet);
    return count(finding);
  }

  /** Whether the master has vanished, so that nothing can be planned. Throws like the above. */
  boolean isMasterSuspected(Snapshot snapshot) {
    String id = snapshot.settings().master().instanceId();
    return snapshot.fleet().master().isEmpty()
        && existed.contains(id)
        && count(Optional.of(describe(id, snapshot.fleet())));
  }

  private boolean count(Optional<String> finding) {
    polls = finding.isPresent() ? polls + 1 : 0;
    if (polls >= POLLS) {
      throw new DeadlineException(
          "%s in %d polls in a row: somebody else changes the fleet. %s"
              .formatted(finding.orElseThrow(), POLLS, REPEAT));
    }
    return finding.isPresent();
  }

  private static void checkLeaving(DbInstance replica, Snapshot snapshot) {
    if (replica.isBeingDeleted()) {
      return;
    }
    if (!snapshot.ownership().follows(replica, snapshot.fleet())) {
      throw new RefusedException(
          "%s is no replica of %s that is ours any more (%s): it is not deleted"
              .formatted(
                  replica.id(), snapshot.settings().master().instanceId(), replica.description()));
    }
    if (ReplicaDepartures.since(replica, Stamp.REMOVE).isPresent()
        && snapshot.routes().stream().anyMatch(route -> route.members().contains(replica.id()))) {
      throw new DeadlineException(
          "%s is not deleted, because it gets readers again: somebody else changes the fleet. If 'rds run' looks after this cluster, change the size in its configuration"
              .formatted(replica.id()));
    }
  }

  private Optional<String> removed(FleetPlan plan, Fleet fleet) {
    return plan.kept().stream()
        .filter(id -> existed.contains(id) && !isAlive(id, fleet))
        .findFirst()
        .map(id -> describe(id, fleet));
  }

  private Optional<String> added(FleetPlan plan) {
    return plan.removals().stream()
        .map(FleetAction::instance)
        .filter(id -> !removable.contains(id))
        .findFirst()
        .map(id -> id + ", which is above what is asked for here, is there");
  }

  /** Fails a command whose surplus has had to stay, because another replica broke meanwhile. */
  void checkResult(FleetPlan last) {
    if (planned.stream().anyMatch(last.kept()::contains)) {
      throw new DeadlineException(
          "the replicas have changed since the plan was made: %s. %s"
              .formatted(String.join("; ", last.notes()), REPEAT));
    }
  }

  private static boolean isAlive(String id, Fleet fleet) {
    return fleet.find(id).filter(found -> !found.isBeingDeleted()).isPresent();
  }

  private static String describe(String id, Fleet fleet) {
    return id + " is " + fleet.find(id).map(DbInstance::state).orElse("not there");
  }
}
