package io.ec2cluster.redis.internal.replication;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import io.ec2cluster.UsageException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.RuntimeConfig;
import java.util.Map;

/**
 * Refuses to lower {@code maxmemory} far below the data. A replica would take any limit, since it
 * ignores it (redis.conf, replica-ignore-maxmemory). The primary evicts at once (config.c, {@code
 * updateMaxmemory}), and going back to the earlier limit brings no key back.
 */
public final class MaxMemoryGuard {
  private MaxMemoryGuard() {}

  /** Compares the settings that a running server is to get with what it holds. */
  public static void require(Map<String, String> wanted, ServerInfo info) {
    Long limit = Longs.tryParse(RuntimeConfig.bytes(wanted.getOrDefault("maxmemory", "0").strip()));
    long running = info.number("maxmemory");
    if (limit == null || limit == 0 || (running > 0 && limit >= running)) {
      return;
    }
    String policy = wanted.getOrDefault("maxmemory-policy", info.get("maxmemory_policy"));
    boolean evicts = WriteRefusal.evicts(Ascii.toLowerCase(policy), info);
    long used = WriteRefusal.used(info);
    long least = evicts ? used / 2 : used;
    if (limit < least) {
      throw new UsageException(
          "redis.settings.maxmemory: found %d bytes, expected at least %d, or the primary would %s. Nothing was changed"
              .formatted(
                  limit,
                  least,
                  evicts
                      ? "evict over half of its data: check the unit, or lower it in steps"
                      : "refuse writes: check the unit, or delete keys first"));
    }
  }
}
