package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.readers.ReplicaHealth;
import io.ec2cluster.rds.internal.readers.ReplicaLags;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges each replica of a snapshot, and chooses those that get readers. */
final class Conditions {

  enum Condition {
    SOUND,
    /** It cannot serve now, but is expected to soon, so no other is created for it. */
    COMING,
    LAGGING,
    /**
     * It does not replicate or answer. A person may repair it, or may have stopped it on purpose.
     */
    BROKEN,
    BEYOND_REPAIR,
    DELETING,
    /** Its id belongs to an instance that does not follow the master. */
    FOREIGN,
    ABSENT
  }

  /**
   * A replica is expected back from a change of class, and the change is not repeated, for this
   * long.
   */
  static final Duration RESIZE_TIME = Duration.ofHours(1);

  private final Snapshot snapshot;
  private final Fleet fleet;
  private final Set<String> serving = new HashSet<>();
  private final ReplicaLags lags;
  private final Map<String, Condition> byId = new LinkedHashMap<>();

  Conditions(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.fleet = snapshot.fleet();
    snapshot.routes().forEach(route -> serving.addAll(route.members()));
    Map<String, Datapoint> newest = new HashMap<>();
    for (DbInstance replica : fleet.others().values()) {
      lagHistory(replica).findFirst().ifPresent(lag -> newest.put(replica.id(), lag));
      if (snapshot.routes().isEmpty() && replica.isAvailable() && !isNew(replica)) {
        serving.add(replica.id());
      }
    }
    this.lags =
        new ReplicaLags(
            snapshot.settings().maxLag(),
            newest,
            snapshot.metrics().containsKey(Metric.LAG)
                ? Optional.empty()
                : Optional.of("CloudWatch could not be asked"));
    fleet.others().values().stream()
        .filter(replica -> snapshot.ownership().isReplica(replica.id(), fleet))
        .forEach(replica -> byId.put(replica.id(), judge(replica)));
  }

  Condition of(String id) {
    return byId.getOrDefault(id, Condition.ABSENT);
  }

  ReplicaHealth health() {
    return new ReplicaHealth(lags, serving);
  }

  /** Whether readers use an instance now. */
  boolean serves(String id) {
    return serving.contains(id);
  }

  static boolean isNew(DbInstance replica) {
    return Stamp.since(replica, Stamp.CREATION, Stamp.BEGUN).isPresent();
  }

  private Condition judge(DbInstance replica) {
    String id = replica.id();
    if (replica.isBeingDeleted()) {
      return Condition.DELETING;
    }
    if (!snapshot.ownership().follows(replica, fleet)) {
      return Condition.FOREIGN;
    }
    if (replica.isBeyondRepair()) {
      return Condition.BEYOND_REPAIR;
    }
    if (!snapshot.ownership().serves(replica, fleet)) {
      return Condition.BROKEN;
    }
    if (!isUp(replica)) {
      return Condition.COMING;
    }
    boolean ownWork =
        isNew(replica)
            || Stamp.since(replica, Stamp.LEAVE, Stamp.RESIZING)
                .filter(at -> snapshot.isWithin(RESIZE_TIME, at))
                .isPresent();
    boolean ledOut =
        Stamp.find(replica, Stamp.LEAVE)
            .filter(
                stamp ->
                    !stamp.what().equals(Stamp.ENDED) || snapshot.isWithin(RESIZE_TIME, stamp.at()))
            .isPresent();
    if (lags.isFit(id, serving, ownWork || ledOut ? Set.of(id) : Set.of()) && !isSilent(id)) {
      return Condition.SOUND;
    }
    if (ownWork || lags.failure().isPresent() || keptUpWithin(Snapshot.FRESH, replica)) {
      return Condition.COMING;
    }
    return lags.isBehind(id) && !lags.isStopped(id) && !isSilent(id)
        ? Condition.LAGGING
        : Condition.BROKEN;
  }

  /**
   * Most modifications leave an instance in service, some for hours (User Guide, "Settings for DB
   * instances").
   */
  private boolean isUp(DbInstance replica) {
    return replica.endpoint().isPresent()
        && (replica.isAvailable()
            || (replica.state().equals("modifying")
                && replica.pendingClass().isEmpty()
                && serves(replica.id())));
  }

  /** A machine that hangs sends no metrics, while RDS may still call it available. */
  private boolean isSilent(String id) {
    Datapoint last = lags.newest().get(id);
    if (last == null) {
      return false;
    }
    Instant overdue = last.at().plus(Snapshot.FRESH);
    return !lags.limit().isZero()
        && lags.newest().values().stream().anyMatch(other -> !other.at().isBefore(overdue));
  }

  /** CloudWatch keeps the values of an earlier instance with the same id. */
  Stream<Datapoint> lagHistory(DbInstance replica) {
    Instant begun = Stamp.since(replica, Stamp.CREATION, Stamp.BEGUN).orElse(Instant.MIN);
    return snapshot.history(Metric.LAG, replica.id()).stream()
        .filter(lag -> !lag.at().isBefore(begun));
  }

  private boolean keptUpWithin(Duration age, DbInstance replica) {
    return lagHistory(replica)
        .anyMatch(lag -> snapshot.isWithin(age, lag.at()) && !lags.isBehind(lag));
  }

  /**
   * The replicas that may get readers; none if the master is the better choice. If several lag and
   * none keeps up, the cause is the master's writes, and their readers would overload it.
   */
  List<String> readers() {
    List<String> sound = byId.keySet().stream().filter(id -> of(id) == Condition.SOUND).toList();
    if (!sound.isEmpty()) {
      return sound;
    }
    List<DbInstance> up =
        byId.keySet().stream()
            .flatMap(id -> fleet.find(id).stream())
            .filter(
                replica ->
                    snapshot.ownership().serves(replica, fleet)
                        && isUp(replica)
                        && !isSilent(replica.id()))
            .toList();
    // All replicas report -1 while the master restarts. Their data is then still within the limit.
    List<String> paused =
        up.stream()
            .filter(
                replica ->
                    serves(replica.id())
                        && lags.isStopped(replica.id())
                        && keptUpWithin(lags.limit(), replica))
            .map(DbInstance::id)
            .toList();
    if (!paused.isEmpty()) {
      return paused;
    }
    List<String> lagging =
        up.stream()
            .filter(replica -> !isNew(replica))
            .map(DbInstance::id)
            .filter(id -> lags.isBehind(id) && !lags.isStopped(id))
            .toList();
    if (lagging.size() > 1) {
      double least = lagging.stream().mapToDouble(this::lag).min().orElseThrow();
      return lagging.stream().filter(id -> lag(id) <= 2 * least).toList();
    }
    return fleet.readableMaster().isPresent()
        ? List.of()
        : lags.choose(up.stream().map(DbInstance::id).toList(), serving, Set.of());
  }

  private double lag(String id) {
    return Objects.requireNonNull(lags.newest().get(id)).value();
  }

  /** A line for each replica that is not sound. */
  List<String> notes() {
    return byId.keySet().stream()
        .filter(id -> of(id) != Condition.SOUND && of(id) != Condition.DELETING)
        .map(id -> describe(fleet.find(id).orElseThrow()))
        .toList();
  }

  private String describe(DbInstance replica) {
    String id = replica.id();
    if (of(id) == Condition.FOREIGN) {
      return "%s does not follow the master, and is left alone: give the replica another id"
          .formatted(id);
    }
    String what =
        !isUp(replica)
            ? id + " is " + replica.state()
            : isSilent(id) ? id + " has stopped sending metrics" : health().describe(replica);
    return of(id) == Condition.BROKEN ? what + "; repair or delete it" : what;
  }
}
