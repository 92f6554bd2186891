package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.redis.internal.format.RedisConf;
import io.ec2cluster.redis.internal.format.ServerInfo;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Settings that the configuration no longer has. Redis has no command that resets one, so they stay
 * in force until a restart. A note keeps their names under the server's {@code run_id}, which is
 * new with each start (documentation, INFO).
 */
public final class RemovedSettings {
  /** What {@code redis.replicas-expected} sets, with the server's defaults (redis.conf). */
  private static final Map<String, String> RESETTABLE =
      ImmutableMap.of("min-replicas-to-write", "0", "min-replicas-max-lag", "10");

  private final Server server;
  private final Path note;

  public RemovedSettings(Server server) {
    this.server = server;
    this.note = server.stateFile("removed");
  }

  /** Call this before the generated file is rewritten. */
  public void remember() {
    if (!unconfigured(generated()).isEmpty()) {
      server.ask().ifPresent(this::write);
    }
  }

  private void write(ServerInfo info) {
    try {
      server.writeState(note, info.get("run_id") + "\n" + String.join("\n", in(info)));
    } catch (EnvironmentException unwritable) {
      // The note serves only a notice, and must not hold up a promotion.
    }
  }

  /** Those that a running server may still have. */
  public Set<String> in(ServerInfo info) {
    Set<String> names = generated();
    List<String> noted = OwnedFiles.read(note).lines().toList();
    if (noted.indexOf(info.get("run_id")) == 0) {
      names.addAll(noted.subList(1, noted.size()));
    }
    return unconfigured(names);
  }

  /** Those that can be taken back at once, with the values that a restart would give them. */
  public Map<String, String> resets(ServerInfo info) {
    Set<String> removed = in(info);
    server
        .settings()
        .settings()
        .keySet()
        .forEach(name -> removed.remove(ServerSettings.currentName(name)));
    Map<String, String> values =
        new LinkedHashMap<>(Maps.filterKeys(RESETTABLE, removed::contains));
    values.replaceAll((name, usual) -> server.serverSettings().ownValue(name).orElse(usual));
    return values;
  }

  private Set<String> generated() {
    Path file = server.layout().includeFile();
    Set<String> names = new TreeSet<>();
    RedisConf.lines(file, OwnedFiles.read(file)).forEach(line -> names.add(line.name()));
    return names;
  }

  /** Without the passwords, because the values of these are noted before a restart. */
  private Set<String> unconfigured(Set<String> names) {
    names.removeAll(Set.of("user", ServerSettings.REPLICAOF));
    names.removeAll(ServerSettings.SECRET);
    names.removeAll(server.serverSettings().places().keySet());
    names.removeAll(server.serverSettings().configured().keySet());
    return names;
  }
}
