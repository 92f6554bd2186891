package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.RefusedException;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.FleetAction.Create;
import io.ec2cluster.rds.internal.plan.FleetAction.Remove;
import io.ec2cluster.rds.internal.settings.MasterSettings;
import io.ec2cluster.rds.internal.settings.MasterSettings.Restore;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rules that refuse a plan before anything is changed.
 *
 * @param ownership the cluster and what belongs to it
 * @param fleet the existing instances
 */
record PlanRules(Ownership ownership, Fleet fleet) {
  /** Refuses fewer replicas than must be left. */
  static void checkFloor(Ownership ownership, int wanted) {
    int floor = ownership.settings().floor();
    if (wanted < floor) {
      throw new RefusedException(
          "%d replicas are asked for, and cluster '%s' keeps at least %d. Ask for as many, or set keep-at-least: %d"
              .formatted(wanted, ownership.cluster(), floor, wanted));
    }
  }

  /**
   * The snapshot from which a missing master is restored. Refuses if that is not configured or not
   * allowed.
   */
  static String snapshotToRestore(Ownership ownership, ScalingRequest demand) {
    MasterSettings master = ownership.settings().master();
    String missing =
        "the master %s of cluster '%s' does not exist in this region and account"
            .formatted(master.instanceId(), ownership.cluster());
    if (master.snapshot().isEmpty()) {
      throw new RefusedException(
          missing
              + ", and no snapshot is configured to restore it from: create it, or set"
              + " master.snapshot and give --restore");
    }
    String snapshot = master.snapshot().get();
    if (!demand.restore() && master.restore() != Restore.IF_MISSING) {
      throw new RefusedException(
          "%s. If it shall begin with the data of the snapshot '%s': 'ec2cluster rds create-cluster %s --restore' with the other options of this call (or master.restore: if-missing). Nothing was changed"
              .formatted(missing, snapshot, ownership.cluster()));
    }
    return snapshot;
  }

  /**
   * Refuses a master that is reported as missing while something still follows it. One of the two
   * answers is out of date.
   */
  static void checkNobodyFollows(Ownership ownership, Fleet fleet) {
    String masterId = ownership.settings().master().instanceId();
    List<String> followers =
        fleet.others().values().stream()
            .filter(other -> other.source().equals(Optional.of(masterId)))
            .map(DbInstance::id)
            .toList();
    if (!followers.isEmpty()) {
      throw new RefusedException(
          "RDS says that the master %s of cluster '%s' does not exist, and that %s follow it: one of the two is out of date. Nothing overrides this; try again in a few minutes"
              .formatted(masterId, ownership.cluster(), String.join(", ", followers)));
    }
  }

  /** Refuses an id that another instance has. */
  static void checkFollows(Ownership ownership, DbInstance replica, Optional<DbInstance> master) {
    if (master.isEmpty() || !replica.follows(master.get())) {
      throw new RefusedException(
          "the id '%s' of cluster '%s' is taken by an instance that does not follow %s (%s). Give the replica another id, or delete that instance by hand"
              .formatted(
                  replica.id(),
                  ownership.cluster(),
                  ownership.settings().master().instanceId(),
                  replica.description()));
    }
  }

  /**
   * Refuses replicas that the master, if there is one, cannot have, and removals that must not
   * happen.
   */
  void checkSource(List<Create> creations, List<Remove> removals) {
    removals.forEach(
        removal -> fleet.find(removal.instance()).ifPresent(PlanRules::checkRemovable));
    if (!creations.isEmpty()) {
      fleet.master().ifPresent(master -> checkSource(master, creations));
    }
  }

  private void checkSource(DbInstance master, List<Create> creations) {
    checkCanBeSource(master);
    long followers =
        fleet.others().values().stream()
            .filter(other -> other.follows(master) && creations.stream().noneMatch(isOf(other)))
            .count();
    if (followers + creations.size() > master.mostReplicas()) {
      throw new RefusedException(
          "%s has %d replicas; %d more would be over the %d that %s allows. Remove some first: --prune removes ours that are not listed, a smaller --max-replicas those that are"
              .formatted(
                  master.id(),
                  followers,
                  creations.size(),
                  master.mostReplicas(),
                  master.engine()));
    }
  }

  /** Refuses a master of which RDS can never make replicas, whatever its state. */
  private static void checkCanBeSource(DbInstance master) {
    if (master.engine().startsWith("aurora")) {
      throw new RefusedException(
          "%s is an instance of Aurora, whose replicas belong to its own cluster: use Aurora Auto Scaling"
              .formatted(master.id()));
    }
    // A master that is being restored is judged once it is there.
    if (master.backupDays() == 0 && !master.state().equals("creating")) {
      throw new RefusedException(
          "%s keeps no backups, without which RDS makes no replicas of it. Give it a backup retention period of a day or more first (aws rds modify-db-instance --db-instance-identifier %s --backup-retention-period 1 --apply-immediately)"
              .formatted(master.id(), master.id()));
    }
  }

  /** Refuses to remove a replica if something would be lost, or if RDS would refuse it later. */
  private static void checkRemovable(DbInstance replica) {
    if (!replica.replicas().isEmpty()) {
      throw new RefusedException(
          "%s cannot be removed: %s would lose their source. Remove or promote them first"
              .formatted(replica.id(), String.join(", ", replica.replicas())));
    }
    if (replica.deletionProtected()) {
      throw new RefusedException(
          "%s cannot be removed: its deletion protection is on. Switch that off first"
              .formatted(replica.id()));
    }
  }

  private static Predicate<Create> isOf(DbInstance instance) {
    return creation -> creation.instance().equals(instance.id());
  }
}
