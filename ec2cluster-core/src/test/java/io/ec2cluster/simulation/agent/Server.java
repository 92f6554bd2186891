package io.ec2cluster.simulation.agent;

import io.ec2cluster.role.Role;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A database server, with its memory, its files and its replication. */
final class Server {
  final Host host;

  /** The role that its settings give it at the next start; empty without data. */
  Optional<Role> madeFor = Optional.empty();

  /** Whom it follows while it runs as a replica. */
  Optional<Server> upstream = Optional.empty();

  /** The replicas of which one must have a write before that is confirmed. */
  Set<String> awaited = Set.of();

  /** Whether its settings would start it as a replica of nobody, because of a handover. */
  boolean demotedOnDisk;

  /** Whether it cannot load its files, until it has been made a replica. */
  boolean torn;

  private final Cluster cluster;
  private Optional<Role> role = Optional.empty();
  private Write data = Write.FIRST;
  private Write snapshot = Write.FIRST;
  private boolean demoted;
  private boolean crashed;
  private boolean recovered;
  private boolean linked;
  private int starts;

  Server(Host host) {
    this.host = host;
    this.cluster = host.cluster;
  }

  boolean hasData() {
    return madeFor.isPresent();
  }

  /** What it has in memory, or else in its files. */
  Write data() {
    return data;
  }

  /** Empty unless it runs. */
  Optional<Role> role() {
    return role;
  }

  boolean runs() {
    return role.isPresent();
  }

  /** Whether a handover has ended its writes, and has left its data in memory. It does not run. */
  boolean isDemoted() {
    return demoted;
  }

  boolean hasProcess() {
    return runs() || demoted;
  }

  boolean runsAs(Role wanted) {
    return role.isPresent() && role.get() == wanted;
  }

  boolean hasCrashed() {
    return crashed;
  }

  /** Whether it runs as a replica, and has only what its files held. */
  boolean hasNeverLinked() {
    return runsAs(Role.REPLICA) && !linked;
  }

  /** Whether its last start followed a crash. */
  boolean hasRecovered() {
    return recovered;
  }

  /** Differs after each start; 0 without a process. */
  int pid() {
    return hasProcess() ? starts : 0;
  }

  void start() {
    torn &= madeFor.equals(Optional.of(Role.PRIMARY));
    if (torn) {
      cluster.log(host, "the server cannot load its files");
    } else if (demoted) {
      demoted = false;
      linked = true;
      become(madeFor.orElseThrow(), data.timeline());
    } else if (!runs()) {
      starts++;
      recovered = crashed;
      crashed = false;
      linked = false;
      become(madeFor.orElseThrow(), data.timeline());
    }
  }

  void promote(long timeline) {
    madeFor = Optional.of(Role.PRIMARY);
    become(Role.PRIMARY, timeline);
  }

  private void become(Role next, long timeline) {
    role = Optional.of(next);
    cluster.log(host, "the server runs as " + next.label() + " at " + data);
    if (next == Role.PRIMARY) {
      upstream = Optional.empty();
      cluster.guarantees.onWritable(this);
      data = data.next(cluster.nextSerial(), timeline);
    }
  }

  /** As a stop, but nothing is saved. */
  void demote() {
    if (runs()) {
      cluster.guarantees.onEnding(this);
      followers().forEach(Server::replicate);
      role = Optional.empty();
      demoted = true;
      cluster.log(host, "the server is demoted at " + data);
    }
  }

  /** A primary first sends the rest to the replicas that are connected. */
  void stop() {
    if (hasProcess()) {
      demoted = false;
      cluster.guarantees.onEnding(this);
      followers().forEach(Server::replicate);
      save();
      role = Optional.empty();
      cluster.log(host, "the server has stopped at " + data);
    }
  }

  void crash() {
    if (hasProcess()) {
      demoted = false;
      cluster.log(host, "the server crashes at " + data);
      cluster.guarantees.onEnding(this);
      role = Optional.empty();
      crashed = true;
      data = cluster.setup.isDurable() ? data : snapshot;
    }
  }

  /** As if its volume were replaced by an empty one. It must not run. */
  void loseData() {
    madeFor = Optional.empty();
    demotedOnDisk = false;
    crashed = false;
    data = Write.FIRST;
    save();
  }

  void save() {
    snapshot = data;
  }

  /** Replaces its data with a primary's. */
  void copy(Server primary) {
    data = primary.data;
    save();
  }

  void write() {
    if (runsAs(Role.PRIMARY) && !host.isFrozen()) {
      data = data.next(cluster.nextSerial(), data.timeline());
      if (awaited.isEmpty() && cluster.setup.storage() != Setup.Storage.STRICT) {
        cluster.guarantees.onConfirmed(this);
      }
    }
  }

  /** Postgres does not follow a primary that lacks its data. Redis gives its own data up. */
  boolean streams() {
    return runsAs(Role.REPLICA)
        && upstream
            .filter(primary -> primary.runsAs(Role.PRIMARY) && host.reaches(primary.host))
            .filter(primary -> cluster.setup.isLikeRedis() || primary.data.contains(data))
            .isPresent();
  }

  void replicate() {
    if (streams() && !host.stalledStream.lasts()) {
      Server primary = upstream.orElseThrow();
      if (!primary.data.contains(data)) {
        copy(primary);
      }
      data = primary.data;
      linked = true;
      if (primary.awaited.contains(host.id)) {
        cluster.guarantees.onConfirmed(primary);
      }
    }
  }

  boolean follows(Server primary) {
    return upstream.equals(Optional.of(primary)) && streams();
  }

  Stream<Server> followers() {
    return cluster.servers().filter(other -> other.follows(this));
  }

  @Override
  public String toString() {
    return host
        + " ("
        + role.map(Role::label).orElse(crashed ? "crashed" : "stopped")
        + " at "
        + data
        + ")";
  }
}
