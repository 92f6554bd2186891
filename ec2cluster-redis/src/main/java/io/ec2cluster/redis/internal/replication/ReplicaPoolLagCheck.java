package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far this replica is behind its primary, and when it leaves the pool for that. A replica knows
 * only how far it has got itself (documentation of {@code INFO}: {@code slave_repl_offset}), so its
 * primary is asked.
 */
final class ReplicaPoolLagCheck {
  /** Short, because a promotion probes its own server too, and the old primary may be frozen. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private final Server server;
  private volatile boolean isSilent;

  ReplicaPoolLagCheck(Server server) {
    this.server = server;
  }

  /**
   * The lag in bytes; empty if the primary does not say how far it is. It is then not asked again.
   */
  OptionalLong of(ServerInfo replica) {
    if (replica.role() == Role.PRIMARY || !replica.isLinked() || isSilent) {
      return OptionalLong.empty();
    }
    ServerConnection.Address primary =
        server.address(replica.get("master_host"), (int) replica.number("master_port"));
    Duration configured = server.settings().connectTimeout();
    Duration timeout = configured.compareTo(PROBE_TIMEOUT) < 0 ? configured : PROBE_TIMEOUT;
    try (ServerConnection connection = ServerConnection.open(primary, timeout)) {
      return replica.behind(connection.info());
    } catch (ServerException silent) {
      isSilent = true;
      return OptionalLong.empty();
    }
  }

  /** Why the replica is too far behind for readers; empty if it is not. */
  Optional<String> whyBehind(ServerInfo info) {
    if (!info.isLinked()) {
      // -1 if the link has never been up (genRedisInfoString in server.c).
      long down = info.number("master_link_down_since_seconds");
      return Optional.of(
          "it receives nothing from its primary" + (down < 0 ? "" : ", for " + down + " s"));
    }
    long silent = info.number("master_last_io_seconds_ago");
    return silent > server.settings().maxLag().toSeconds()
        ? Optional.of(
            "it has heard nothing of its primary for %s s, allowed are %s s (redis.max-lag)"
                .formatted(silent, server.settings().maxLag().toSeconds()))
        : Optional.empty();
  }
}
