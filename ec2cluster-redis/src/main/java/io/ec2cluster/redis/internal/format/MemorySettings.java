package io.ec2cluster.redis.internal.format;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.os.host.MemoryShares;
import java.util.Map;

/** The server settings that may be a share of the node's memory. */
public final class MemorySettings {
  private static final Map<String, Long> UNBOUNDED =
      ImmutableMap.of("maxmemory", Long.MAX_VALUE, "repl-backlog-size", Long.MAX_VALUE);

  public static final MemoryShares SHARES = new MemoryShares(UNBOUNDED);

  private MemorySettings() {}

  /**
   * Refuses a share that is out of range. The server judges a percentage for any other setting,
   * because some take one, as {@code maxmemory-clients} does.
   */
  public static void require(String name, String value) {
    if (UNBOUNDED.containsKey(name)) {
      SHARES.require(name, value);
    }
  }
}
