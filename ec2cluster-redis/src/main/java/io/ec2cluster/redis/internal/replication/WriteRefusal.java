package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.config.DataSize;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.role.Role;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a primary answers reads and refuses writes (server.c, {@code processCommand}). It is judged
 * by what the server reports, because a trial write would wait while writes are paused.
 */
final class WriteRefusal {
  /** The use of a full server hovers around its limit, as clients' buffers come and go. */
  private static final long LEAST_HEADROOM = 128 * 1024;

  /** A replica of a full primary uses somewhat more than that (redis.conf, maxmemory). */
  private static final long LEAST_EXCESS = 8 << 20;

  private WriteRefusal() {}

  /** The reason and its remedy; empty if it takes writes, or could as the primary. */
  static Optional<String> of(ServerInfo info) {
    return info.role() == Role.PRIMARY
        ? disk(info).or(() -> replicas(info)).or(() -> memory(info))
        : disk(info).or(() -> excess(info));
  }

  /** A replica ignores its limit until it is promoted (redis.conf, replica-ignore-maxmemory). */
  private static Optional<String> excess(ServerInfo info) {
    long limit = info.number("maxmemory");
    long used = used(info);
    return limit > 0 && used - limit > Math.max(limit / 10, LEAST_EXCESS)
        ? Optional.of(
            "uses %s with a maxmemory of %s, so as the primary it would evict keys or refuse writes: raise maxmemory there"
                .formatted(size(used), size(limit)))
        : Optional.empty();
  }

  /** Some buffers do not count against the limit (evict.c, {@code getMaxmemoryState}). */
  static long used(ServerInfo info) {
    return info.number("used_memory") - Math.max(0, info.number("mem_not_counted_for_evict"));
  }

  private static Optional<String> disk(ServerInfo info) {
    return Stream.of("rdb_last_bgsave_status", "aof_last_write_status")
            .anyMatch(field -> info.get(field).equals("err"))
        ? Optional.of(
            "cannot save its data, so that by default it refuses writes as the primary: its log says why")
        : Optional.empty();
  }

  private static Optional<String> replicas(ServerInfo info) {
    long good = info.goodReplicas();
    long needed = info.number(ServerInfo.WRITE_QUORUM);
    if (good == 0) {
      return Optional.of("refuses writes until a replica follows it (redis.replicas-expected)");
    }
    return good > 0 && good < needed
        ? Optional.of(
            "refuses writes until %d replicas follow it, found %d: bring the others back, or lower min-replicas-to-write"
                .formatted(needed, good))
        : Optional.empty();
  }

  static boolean evicts(String policy, ServerInfo info) {
    return (policy.startsWith("allkeys") && info.keys() > 0)
        || (policy.startsWith("volatile") && info.expiringKeys() > 0);
  }

  private static Optional<String> memory(ServerInfo info) {
    long limit = info.number("maxmemory");
    long used = used(info);
    String policy = info.get("maxmemory_policy");
    return limit > 0 && limit - used < LEAST_HEADROOM && !evicts(policy, info)
        ? Optional.of(
            "refuses writes that need memory: it uses %s of %s, and may evict no key (%s). Raise maxmemory, or delete keys"
                .formatted(size(used), size(limit), policy))
        : Optional.empty();
  }

  private static String size(long bytes) {
    return new DataSize(Math.max(0, bytes)).rounded();
  }
}
