package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.RedisConf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds values from {@code CONFIG SET} that no file has. Redis tells neither what was set nor its
 * defaults, so this knows only the settings that clients depend on most.
 */
record UnsavedSettings(Server server) {
  /** The defaults, from redis.conf. */
  private static final ImmutableMap<String, String> DEFAULTS =
      ImmutableMap.of(
          "appendfsync", "everysec",
          "appendonly", "no",
          "maxmemory", "0",
          "maxmemory-policy", "noeviction",
          "notify-keyspace-events", "",
          "timeout", "0");

  Optional<String> warning(ServerConnection connection, RedisConf files) throws ServerException {
    List<String> found = new ArrayList<>();
    Map<String, String> configured = server.sizedSettings();
    Set<String> removed = new RemovedSettings(server).in(connection.info());
    for (Map.Entry<String, String> usual : DEFAULTS.entrySet()) {
      String name = usual.getKey();
      String saved = files.value(name).orElse(usual.getValue());
      connection
          .setting(name)
          .filter(value -> !removed.contains(name) && !RuntimeConfig.isSame(name, value, saved))
          .filter(value -> !RuntimeConfig.isSame(name, value, configured.getOrDefault(name, saved)))
          .ifPresent(value -> found.add("%s: \"%s\"".formatted(name, value)));
    }
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "a restart or a change of primary loses what CONFIG SET has changed. To keep it, add {%s} to redis.settings"
                .formatted(String.join(", ", found)));
  }
}
