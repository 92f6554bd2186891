package io.ec2cluster.simulation.agent;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.store.record.Previous;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges a run by docs/reference/guarantees.md, from the side of the clients. */
final class Guarantees {
  /**
   * What a takeover may lose: {@code failover-lag}, and the writes from the primary's last sample
   * to the end of its write lease.
   */
  private static final long TAKEOVER_LOSS =
      Setup.LAG + Duration.ofSeconds(15).dividedBy(Cluster.WRITE_INTERVAL);

  private final Cluster cluster;
  private Write confirmed = Write.FIRST;

  /** The end of the last primary that has stopped in order and offered its role. */
  private Write handedOver = Write.FIRST;

  /** The server that has last become the primary. */
  private Optional<Server> latest = Optional.empty();

  private boolean lossless = true;
  private boolean refounding;
  private boolean paused;
  private boolean primaryStays;
  private int faults;

  Guarantees(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Called at a fault after which a replica may take over. */
  void allowTakeover() {
    faults++;
    lossless = cluster.setup.isSynchronous();
  }

  /** Nothing stops a primary that is cut off during a pause, so a takeover can lose more. */
  void onPause() {
    paused = true;
  }

  /** A person accepts the loss of what only a lost disk had, for one write of the record. */
  void allowRefounding() {
    refounding = true;
    lossless = false;
    handedOver = Write.FIRST;
  }

  void expectPrimaryToStay() {
    primaryStays = true;
  }

  void onEnding(Server server) {
    if (primaryStays && server.runsAs(Role.PRIMARY)) {
      cluster.fail("a healthy primary stops: " + server);
    }
  }

  /** Called when a primary makes its data from nothing. */
  void onFounding(Server server) {
    if (cluster.stores.wasEverPublished()) {
      cluster.fail("a published cluster is founded again: " + server);
    }
  }

  /**
   * Called when a primary confirms all that it has. A machine that has just woken may confirm
   * writes that are lost, unless they are synchronous.
   */
  void onConfirmed(Server primary) {
    if (!cluster.stores.wasEverPublished()
        || (primary.host.isUnguarded() && !cluster.setup.isSynchronous())) {
      return;
    }
    if (!latest.equals(Optional.of(primary))) {
      cluster.fail("confirmed writes are lost: " + primary + " confirms after its replacement");
    }
    confirmed = primary.data();
  }

  void onRecord(Optional<RoleRecord> before, RoleRecord record) {
    if (refounding && !record.everPublished()) {
      refounding = false;
    } else if (before.isPresent() && !mayFollow(before.get(), record)) {
      cluster.fail("the role record goes back: from " + before.get() + " to " + record);
    }
    writers().forEach(this::requireEntitled);
    Server owner = cluster.at(record.owner().address()).server;
    if (record.state() == RoleState.HANDOVER && !owner.hasCrashed() && !owner.runs()) {
      handedOver = owner.data();
    }
  }

  /** An epoch has one owner, and a publication is never forgotten. */
  private static boolean mayFollow(RoleRecord before, RoleRecord now) {
    boolean sameTenure = now.epoch() == before.epoch() && now.owner().equals(before.owner());
    return (sameTenure || now.epoch() > before.epoch())
        && (now.everPublished() || !before.everPublished());
  }

  /**
   * Without write leases, only the record keeps a second primary from running. The boot guard may
   * start the previous owner while a promotion claims the role, which that then gives back.
   */
  private void requireEntitled(Server primary) {
    Optional<RoleRecord> record = cluster.stores.findRecord();
    String id = primary.host.id;
    boolean entitled =
        record.filter(now -> now.entitles(id)).isPresent()
            || record
                .flatMap(RoleRecord::previous)
                .filter(old -> old.owner().instanceId().equals(id))
                .isPresent();
    if (!cluster.setup.automatic() && !entitled) {
      cluster.fail("a primary runs without the role: " + primary);
    }
  }

  private List<Server> writers() {
    return cluster.servers().filter(server -> server.runsAs(Role.PRIMARY)).toList();
  }

  void requireOneWriter() {
    if (writers().stream().filter(server -> !server.host.isUnguarded()).count() > 1) {
      cluster.fail("two servers accept writes: " + writers());
    }
  }

  /** Called when a server begins to accept writes. */
  void onWritable(Server primary) {
    requireOneWriter();
    requireEntitled(primary);
    if (primary.host.isUnguarded() && !cluster.stores.record().isOwnedBy(primary.host.id)) {
      // Its machine was frozen during a start or a promotion, and the watchdog is about to kill it.
      return;
    }
    latest = Optional.of(primary);
    int lost = primary.data().lacks(surviving(confirmed));
    boolean limited = cluster.setup.automatic() && !paused;
    if (lossless ? lost > 0 : limited && lost > TAKEOVER_LOSS) {
      cluster.fail("confirmed writes are lost: " + primary + " lacks " + lost);
    }
    if (!primary.data().contains(surviving(handedOver))) {
      cluster.fail("a handover has lost writes: " + primary + " lacks " + handedOver);
    }
    confirmed = confirmed.commonWith(primary.data());
    handedOver = Write.FIRST;
  }

  /** Nobody can save writes that were only in the memory of servers that have crashed. */
  private Write surviving(Write last) {
    return cluster.setup.isDurable()
        ? last
        : remaining()
            .map(server -> server.data().commonWith(last))
            .max(Comparator.comparingInt(Write::offset))
            .orElseThrow();
  }

  private Stream<Server> remaining() {
    return cluster.servers().filter(server -> server.host.life() != OwnerLife.DEAD);
  }

  /** Whether the primary name leads to a running primary. */
  boolean hasPrimary() {
    return cluster.stores.published().filter(host -> host.server.runsAs(Role.PRIMARY)).isPresent();
  }

  /**
   * Whether that primary confirms writes, and all other servers follow it. They are candidates, or
   * in the pool if failover is off.
   */
  boolean isHealed() {
    if (!hasPrimary()) {
      return false;
    }
    Server primary = cluster.stores.published().orElseThrow().server;
    RoleRecord record = cluster.stores.record();
    Heartbeat lease = cluster.stores.heartbeat();
    boolean blocks = cluster.setup.storage() == Setup.Storage.STRICT && remaining().count() == 1;
    return (blocks || confirmed.lacks(primary.data()) <= 1)
        && record.state() == RoleState.PUBLISHED
        && record.invitation().isEmpty()
        && primary.host.tag.equals(Optional.of(Role.PRIMARY))
        && (!cluster.setup.automatic()
            || (RolePhase.isArmedBy(record, lease.token()) && lease.isHeldBy(primary.host.id)))
        && remaining()
            .allMatch(server ->
                server.equals(primary)
                    || (server.follows(primary)
                        && (cluster.setup.automatic()
                            ? lease.candidates().contains(server.host.id)
                            : cluster.stores.pool().contains(server.host))));
  }

  /**
   * Whether any choice of a primary could lose data, so that the agents leave it to a person. See
   * "After a crash" in docs/engines/redis.md.
   */
  boolean mayWait() {
    if (!cluster.setup.automatic()) {
      return cluster.stores.wasEverPublished() && remaining().noneMatch(Server::hasData);
    }
    if (hasDiedUnawareOfPause()) {
      return true;
    }
    if (faults <= 1 || hasPrimary()) {
      return false;
    }
    RoleRecord record = cluster.stores.record();
    Server owner = cluster.at(record.owner().address()).server;
    if (hasOnlyDoubtfulFiles(record, owner)
        && (cannotAskFormerOwner(record) || haveAllBeenDown())) {
      return true;
    }
    return remaining().noneMatch(this::couldTakeOver)
        && (owner.host.life() == OwnerLife.DEAD || hasOnlyDoubtfulFiles(record, owner));
  }

  /** Only a heartbeat during the pause can say which replicas the commits still wait for. */
  private boolean hasDiedUnawareOfPause() {
    return cluster.setup.isSynchronous()
        && cluster.stores.isPauseTheLastWrite()
        && RolePhase.isPublished(cluster.stores.record())
        && cluster.at(cluster.stores.record().owner().address()).life() == OwnerLife.DEAD;
  }

  private boolean hasOnlyDoubtfulFiles(RoleRecord record, Server owner) {
    List<Server> primaries =
        remaining()
            .filter(server -> !server.runs() && server.madeFor.orElseThrow() == Role.PRIMARY)
            .toList();
    return switch (cluster.setup.storage()) {
      case SNAPSHOT ->
          primaries.size() > 1
              || (primaries.contains(owner)
                  && (RolePhase.PROMOTING.matches(record) || isNewerDataTooFarBehind(owner)));
      case APPEND_ONLY -> primaries.size() > 1 || (primaries.contains(owner) && isLagUnknown());
      default -> false;
    };
  }

  /** A replica has more than the snapshot, but {@code failover-lag} lets no server take over. */
  private boolean isNewerDataTooFarBehind(Server owner) {
    return remaining()
            .anyMatch(server ->
                server.runs() && !server.hasNeverLinked() && owner.data().lacks(server.data()) > 0)
        && remaining().allMatch(server -> server.data().lacks(confirmed) > Setup.LAG);
  }

  /** Without candidates, nobody can tell what the crashed server of a displaced claimant holds. */
  private boolean cannotAskFormerOwner(RoleRecord record) {
    return record.previous().filter(old -> old.epoch() + 1 < record.epoch()).isPresent()
        && (!RolePhase.isArmed(record) || cluster.stores.heartbeat().candidates().isEmpty());
  }

  /** No candidate is named, no server has more than its files, and two of them cannot be asked. */
  private boolean haveAllBeenDown() {
    return cluster.stores.heartbeat().candidates().isEmpty()
        && remaining().allMatch(server -> server.hasCrashed() || server.hasNeverLinked())
        && remaining()
                .filter(
                    server -> server.hasCrashed() && server.madeFor.orElseThrow() == Role.PRIMARY)
                .count()
            > 1;
  }

  /** Only a heartbeat tells how far a crashed primary with append-only files had got. */
  private boolean isLagUnknown() {
    return cluster.stores.heartbeat().minimumPosition().isEmpty();
  }

  /**
   * A replica that has kept up, or a primary that has handed over to a node that was never
   * published.
   */
  private boolean couldTakeOver(Server server) {
    int lag = server.data().lacks(confirmed);
    if (server.runs()) {
      boolean unproven =
          cluster.setup.storage() == Setup.Storage.APPEND_ONLY
              && (server.hasNeverLinked() || isLagUnknown());
      return !unproven && lag <= (lossless ? 0 : 1);
    }
    RoleRecord record = cluster.stores.record();
    return !server.hasCrashed()
        && lag <= (lossless ? 0 : Setup.LAG)
        && (RolePhase.followsOffer(record) || RolePhase.RELEASED.matches(record))
        && record
            .previous()
            .map(Previous::owner)
            .orElse(record.owner())
            .instanceId()
            .equals(server.host.id);
  }
}
