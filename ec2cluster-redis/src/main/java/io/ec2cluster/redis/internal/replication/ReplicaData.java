package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.KeptMark;
import io.ec2cluster.redis.internal.format.ReplicationHistory;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.time.Instant;
import java.util.Optional;

/**
 * What a replica holds, as it tells a primary that is down.
 *
 * @param kept the time of its data, if it has kept that aside
 */
record ReplicaData(Member member, ServerInfo info, Optional<Instant> kept) {
  /** Empty if it does not answer, loads its data, or is demoted and so counts as stopped. */
  static Optional<ReplicaData> ask(Server server, Member member) {
    try (ServerConnection connection = server.open(member.host(), member.port())) {
      ServerInfo info = connection.info();
      return info.isLoading() || info.followsNobody()
          ? Optional.empty()
          : Optional.of(new ReplicaData(member, info, kept(connection, info)));
    } catch (ServerException unanswered) {
      return Optional.empty();
    }
  }

  private static Optional<Instant> kept(ServerConnection connection, ServerInfo info) {
    try {
      return connection.setting(KeptMark.SETTING).flatMap(title -> KeptMark.find(title, info));
    } catch (ServerException untold) {
      return Optional.empty();
    }
  }

  /**
   * Whether this one goes before another: it is proven to have all of its data, or the other has
   * restarted from older files, which it has kept.
   */
  boolean supersedes(ReplicaData other) {
    if (equals(other) || contains(other)) {
      return true;
    }
    if (other.contains(this) || !other.info.hasNeverLinked() || other.kept.isEmpty()) {
      return false;
    }
    return !info.hasNeverLinked() || (kept.isPresent() && !kept.get().isBefore(other.kept.get()));
  }

  private boolean contains(ReplicaData other) {
    return info.knowsPosition()
        && other.info.knowsPosition()
        && ReplicationHistory.of(info).contains(other.info.replicationId(), other.info.offset());
  }
}
