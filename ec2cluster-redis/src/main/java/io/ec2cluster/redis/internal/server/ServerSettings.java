package io.ec2cluster.redis.internal.server;

import io.ec2cluster.internal.os.text.IpAddresses;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.spi.Assignment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The server settings that a member of the cluster needs, by the server's own names and in its own
 * syntax.
 */
public final class ServerSettings {
  /** These are never shown, and not every server reports them as they were set. */
  static final Set<String> SECRET = Set.of("masterauth", "requirepass");

  public static final String REPLICAOF = "replicaof";

  /** Where ec2cluster differs from Redis, unless {@code redis.settings} has another value. */
  static final Map<String, String> DEFAULTS = Map.of(AppendOnlyStart.SETTING, "yes");

  private static final int TOO_MANY_TO_LOSE = 2;

  /** Redis's default, and ours. */
  private static final int USUAL_PRIORITY = 100;

  private final Server server;
  private final RedisSettings settings;

  ServerSettings(Server server) {
    this.server = server;
    this.settings = server.settings();
  }

  /**
   * Where a server in ec2cluster's own layout has its files. It reads this when it starts; nothing
   * changes it while it runs.
   */
  public Map<String, String> places() {
    Map<String, String> values = new LinkedHashMap<>();
    if (server.layout().isOwn()) {
      values.put("dir", server.layout().directory().toString());
      values.put("pidfile", server.layout().pidFile().toString());
      values.put("logfile", server.layout().logFile().toString());
    }
    return values;
  }

  /** The settings of both roles that are {@linkplain SettingsInUse in use}. */
  public Map<String, String> common() {
    return server.inUse().values();
  }

  /** The settings of both roles that the configuration asks for. */
  public Map<String, String> configured() {
    Map<String, String> values = new LinkedHashMap<>();
    // A running server takes these in order: it has its password before it listens.
    new PasswordGuard(server)
        .requiredPassword()
        .ifPresent(p -> values.put("requirepass", p.reveal()));
    values.put("bind", String.join(" ", listenAddresses()));
    String port = String.valueOf(server.layout().port());
    if (server.usesTls()) {
      settings.tlsCaFile().ifPresent(file -> values.put("tls-ca-cert-file", file.toString()));
      settings.tlsCertFile().ifPresent(file -> values.put("tls-cert-file", file.toString()));
      settings.tlsKeyFile().ifPresent(file -> values.put("tls-key-file", file.toString()));
      values.putAll(new ClusterCertificate(server).settings());
      values.put("port", "0");
      values.put("tls-port", port);
      values.put("tls-replication", "yes");
    } else {
      values.put("port", port);
    }
    server.access().replicationUser().ifPresent(user -> values.put("masteruser", user));
    server.access().replicationPassword().ifPresent(p -> values.put("masterauth", p.reveal()));
    announceIp().ifPresent(ip -> values.put("replica-announce-ip", ip));
    values.put(
        "replica-announce-port",
        String.valueOf(settings.announcePort().orElse(server.layout().port())));
    values.put("replica-priority", priority());
    if (needsReplica(settings)) {
      values.put("min-replicas-to-write", "1");
      values.put("min-replicas-max-lag", String.valueOf(settings.minReplicasMaxLag().toSeconds()));
    }
    // Otherwise the server would be told one value and then the other, again and again.
    settings.settings().keySet().stream()
        .filter(name -> name.contains("slave"))
        .forEach(name -> values.remove(currentName(name)));
    values.putAll(DEFAULTS);
    values.putAll(server.sizedSettings());
    return values;
  }

  /**
   * {@code redis.settings}, with append-only files unless it says otherwise. The server's own file
   * has no say in that, because every package ships it with {@code appendonly no}.
   */
  Map<String, String> ofUserOrDefault() {
    Map<String, String> values = new LinkedHashMap<>(DEFAULTS);
    values.putAll(settings.settings());
    return values;
  }

  /** Whether a primary without a replica has to refuse writes. */
  public static boolean needsReplica(RedisSettings settings) {
    return settings.replicasExpected().orElse(0) >= TOO_MANY_TO_LOSE;
  }

  /** The server also takes the names from before version 5 (source, config.c). */
  public static String currentName(String name) {
    return name.replace("slave", "replica");
  }

  /** What the user's own files set, by either name. */
  Optional<String> ownValue(String name) {
    return server.conf().without(server.layout().includeFile()).directives().stream()
        .filter(line -> currentName(line.name()).equals(name))
        .flatMap(line -> line.arguments().stream())
        .reduce((earlier, later) -> later);
  }

  /** The user's own file may say 0, "never the primary", as under Sentinel. */
  private String priority() {
    if (settings.replicaPriority() != USUAL_PRIORITY) {
      return String.valueOf(settings.replicaPriority());
    }
    return ownValue("replica-priority").orElse(String.valueOf(USUAL_PRIORITY));
  }

  /** The value of {@code replicaof} for a primary. It overrides every other line. */
  public static String noPrimary() {
    return "no one";
  }

  /** The value of {@code replicaof} for a replica. */
  public static String primary(Assignment assignment) {
    return assignment.primary().address() + " " + assignment.primary().port();
  }

  private Optional<String> announceIp() {
    return settings.announceIp().or(server::localAddress);
  }

  /**
   * The addresses to listen at, the one for other nodes first. A node with a loopback address
   * shares the machine with other nodes, so it does not use 127.0.0.1.
   */
  List<String> listenAddresses() {
    if (!settings.listenAddresses().isEmpty()) {
      return settings.listenAddresses();
    }
    Optional<String> local = server.localAddress();
    if (local.isEmpty()) {
      return List.of("*");
    }
    List<String> addresses = new ArrayList<>(List.of(local.get()));
    if (!IpAddresses.isLoopback(local.get())) {
      addresses.add("127.0.0.1");
    }
    return List.copyOf(addresses);
  }

  /** Why passwords and keys would cross a network in plain text that nobody has chosen. */
  public Optional<String> whyPlainText() {
    boolean local = IpAddresses.areLoopback(listenAddresses());
    return local || server.usesTls() || settings.tlsChoice().isPresent()
        ? Optional.empty()
        : Optional.of(
            "Redis has no TLS, so its passwords and keys cross the network in plain text: set 'certificates' on every node (docs/operate/security.md), or accept that with 'redis.tls: false'");
  }

  /** The host by which this node reaches its own server. */
  public String ownHost() {
    return listenAddresses().stream()
        .filter(address -> !address.contains("*") && !IpAddresses.isWildcard(address))
        .findFirst()
        .or(server::localAddress)
        .orElse("127.0.0.1");
  }
}
