package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.redis.internal.format.ReplicationHistory;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ShutdownRecord;
import io.ec2cluster.redis.internal.server.PersistenceFiles;
import io.ec2cluster.redis.internal.server.Server;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The files of a primary that is down, compared with a replica's data. Positions decide where both
 * have one in the same history. Append-only files have none, so times decide instead. Times prove
 * nothing, so they never let the primary start before the replica has kept its data aside.
 *
 * @param position how far they go, if they say so
 * @param mayLackWrites whether the server may have confirmed more than they hold
 * @param logged whether they are append-only files that were written to the end
 * @param written when they were last changed
 */
record PrimaryFiles(
    Optional<ShutdownRecord> position, boolean mayLackWrites, boolean logged, Instant written) {
  /** A server may put off a write to its file for 2 s, and counts a link's time in seconds. */
  private static final Duration TOLERANCE = Duration.ofSeconds(5);

  static PrimaryFiles of(Server server) {
    PersistenceFiles files = server.persistence();
    return new PrimaryFiles(
        new DivergenceCheck(server).known(),
        server.mayLackWrites(),
        files.hasCurrentLog(),
        files.lastWrite());
  }

  /** Whether the primary may start, although this replica then gives up its data. */
  boolean mayReplace(ReplicaData replica) {
    Optional<Boolean> more = hasMore(replica.info());
    if (more.isPresent()) {
      return !more.get();
    }
    if (!mayLackWrites) {
      return true;
    }
    // One without a position has restarted, or has begun to copy this primary.
    boolean interrupted = replica.info().hasNeverLinked() || !replica.info().knowsPosition();
    return replica
        .kept()
        .filter(time -> interrupted ? logged || !time.isAfter(written) : isLaterThan(time))
        .isPresent();
  }

  /** Whether this replica should be the primary instead. */
  boolean yieldsTo(ReplicaData replica, Instant now) {
    if (mayReplace(replica)) {
      return false;
    }
    ServerInfo info = replica.info();
    if (hasMore(info).isPresent()) {
      return true;
    }
    return info.hasNeverLinked()
        ? replica.kept().isPresent()
        : !isLaterThan(now.minusSeconds(info.number("master_link_down_since_seconds")));
  }

  /** Whether a replica's data can be placed without the time at which its link went down. */
  boolean isComparableWith(ReplicaData replica) {
    return hasMore(replica.info()).isPresent() || replica.kept().isPresent();
  }

  boolean isLaterThan(Instant lastContact) {
    return written.isAfter(lastContact.plus(TOLERANCE));
  }

  /** Whether a replica has more; empty if that cannot be proven either way. */
  private Optional<Boolean> hasMore(ServerInfo replica) {
    ReplicationHistory theirs = ReplicationHistory.of(replica);
    if (position.isPresent()
        && replica.knowsPosition()
        && List.of(theirs.id(), theirs.before()).contains(position.get().replicationId())) {
      return Optional.of(theirs.offset() > position.get().offset());
    }
    return replica.keys() == 0 ? Optional.of(false) : Optional.empty();
  }
}
