package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.redis.internal.connection.TlsInspection;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.ClusterCertificate;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The health checks of Redis, apart from a {@link WriteRefusal}, which is part of a member's
 * standing.
 */
public final class RedisChecks {
  private static final double NEARLY = 0.9;
  private final Server server;

  public RedisChecks(Server server) {
    this.server = server;
  }

  /** What any node can find out about the primary. */
  public List<HealthFinding> of(Member primary) {
    String id = primary.instanceId();
    Reply<ServerInfo> reply =
        id.equals(server.context().cloud().metadata().instanceId())
            ? server.reply()
            : server.reply(primary);
    if (reply instanceof Reply.Refusal<ServerInfo> refusal
        && refusal.why().contains("max number of clients")) {
      return List.of(full(id));
    }
    return reply.answer().stream()
        .flatMap(info -> Stream.concat(connections(id, info).stream(), memory(id, info).stream()))
        .toList();
  }

  private static HealthFinding full(String id) {
    return HealthCheck.CONNECTIONS_FULL.found(
        "on " + id + " clients use all connections that maxclients allows");
  }

  /** Replicas count against the limit (documentation, INFO, maxclients). */
  private static Optional<HealthFinding> connections(String id, ServerInfo info) {
    long limit = info.number("maxclients");
    long used = info.number("connected_clients") + info.number("connected_slaves");
    if (limit <= 0 || used < NEARLY * limit) {
      return Optional.empty();
    }
    return Optional.of(
        used >= limit
            ? full(id)
            : HealthCheck.CONNECTIONS_LOW.found(
                "on %s clients use %d of the %d connections that maxclients allows"
                    .formatted(id, used, limit)));
  }

  private static Optional<HealthFinding> memory(String id, ServerInfo info) {
    long limit = info.number("maxmemory");
    long used = WriteRefusal.used(info);
    return limit > 0
            && used >= NEARLY * limit
            && !WriteRefusal.evicts(info.get("maxmemory_policy"), info)
            && WriteRefusal.of(info).isEmpty()
        ? Optional.of(
            HealthCheck.WRITES_AT_RISK.saying(
                "the primary %s uses %s of its %s, and may evict no key: raise maxmemory, or delete keys"
                    .formatted(id, Sizes.text(used), Sizes.text(limit))))
        : Optional.empty();
  }

  /** What needs this node's files. */
  public List<HealthFinding> ofThisNode() {
    List<HealthFinding> found = new ArrayList<>();
    if (server.usesTls() && new ClusterCertificate(server).find().isEmpty()) {
      found.addAll(new TlsInspection(server.tls(), server.context().time().now()).health());
    }
    server
        .serverSettings()
        .whyPlainText()
        .map(HealthCheck.TLS_MISSING::saying)
        .ifPresent(found::add);
    if (FullSyncFailure.hasOverflowed(server.logText(0)) && isCopying()) {
      found.add(
          HealthCheck.REPLICA_COPY_FAILING.found(
              "a replica's copy has started again, because the writes during it overflowed its output buffer"));
    }
    return found;
  }

  /** A replica that still loads its copy is online, and has acknowledged nothing. */
  private boolean isCopying() {
    return server.ask().stream()
        .flatMap(info -> info.replicas().stream())
        .anyMatch(replica -> !replica.isOnline() || replica.offset() == 0);
  }
}
