package io.ec2cluster.redis.internal.replication;

import com.google.common.base.Ascii;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.ServerSettings;
import io.ec2cluster.spi.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The server settings that let writes be lost, or keep a replica from taking over (redis.conf). */
public final class WriteSafety {
  private static final String PRIORITY = "replica-priority";
  private static final String READ_ONLY = "replica-read-only";
  private static final String TO_WRITE = "min-replicas-to-write";
  private static final String MAX_LAG = "min-replicas-max-lag";

  private final Server server;

  public WriteSafety(Server server) {
    this.server = server;
  }

  /** The warnings for {@code redis.settings}, which may use the names from before version 5. */
  public static List<String> warnings(RedisSettings settings) {
    Map<String, String> values = new HashMap<>();
    settings
        .settings()
        .forEach((name, value) -> values.put(ServerSettings.currentName(name), value));
    return weakening(values, settings).stream().map(text -> "redis.settings: " + text).toList();
  }

  /** Asks a member, since CONFIG SET shows in no file. Empty if it does not answer. */
  public List<String> of(Member member) {
    try (ServerConnection connection = server.open(member.host(), member.port())) {
      Map<String, String> values = new HashMap<>();
      for (String name : List.of(PRIORITY, READ_ONLY, TO_WRITE, MAX_LAG)) {
        connection.setting(name).ifPresent(value -> values.put(name, value));
      }
      return weakening(values, server.settings());
    } catch (ServerException | EnvironmentException | UsageException unasked) {
      return List.of();
    }
  }

  private static List<String> weakening(Map<String, String> values, RedisSettings settings) {
    List<String> found = new ArrayList<>();
    if ("0".equals(values.get(PRIORITY))) {
      found.add(PRIORITY + " is 0, so the server never takes over");
    }
    if (Ascii.equalsIgnoreCase(values.getOrDefault(READ_ONLY, ""), "no")) {
      found.add(READ_ONLY + " is no, so a replica confirms writes and loses them: set it to yes");
    }
    // Either 0 switches the feature off.
    for (String name : List.of(TO_WRITE, MAX_LAG)) {
      if (ServerSettings.needsReplica(settings) && "0".equals(values.get(name))) {
        found.add(
            name
                + " is 0, so a primary without a replica takes writes in spite of redis.replicas-expected: remove that value, and run 'ec2cluster reload'");
      }
    }
    return found;
  }
}
