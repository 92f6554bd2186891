package io.ec2cluster.redis;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.demo.DemoApplication;
import io.ec2cluster.internal.demo.DemoNode;
import io.ec2cluster.internal.demo.DemoServers;
import io.ec2cluster.internal.os.host.LogTail;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.connection.SidePort;
import io.ec2cluster.redis.internal.server.ProgramSearch;
import io.ec2cluster.spi.Commands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The servers of the demonstration, on loopback addresses and without a password. */
final class RedisDemoServers implements DemoServers, DemoApplication {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(4);

  /** The replicas come one by one, so none needs to wait for others to share a copy with. */
  private static final Map<String, Object> SETTINGS =
      ImmutableMap.of("protected-mode", "no", "repl-diskless-sync-delay", "0", "maxmemory", "64mb");

  private static final int SENTINEL_PORT = 26379;

  private final Commands commands;
  private final ProgramSearch.Found program;
  private final String user;

  RedisDemoServers(Commands commands, ProgramSearch.Found program, String user) {
    this.commands = commands;
    this.program = program;
    this.user = user;
  }

  static Path dataDirectory(DemoNode node) {
    return node.directory().resolve("data");
  }

  private static Path logFile(DemoNode node) {
    return node.directory().resolve("data.log");
  }

  @Override
  public String software() {
    return program + ", run as user '" + user + "'";
  }

  @Override
  public Map<String, Object> section(DemoNode node) {
    return ImmutableMap.<String, Object>builder()
        .put("data-directory", dataDirectory(node).toString())
        .put("config-file", node.directory().resolve("data.conf").toString())
        .put("program", program.path().toString())
        .put("port", node.port())
        .put("user", user)
        .put("settings", SETTINGS)
        .buildOrThrow();
  }

  @Override
  public void checkPlace(Path parent, Path nodeDirectory) throws InterruptedException {
    DemoApplication.requireEntry(commands, user, parent);
  }

  @Override
  public void write(DemoNode primary, int rows) {
    String[] tokens = new String[1 + 2 * rows];
    tokens[0] = "MSET";
    for (int row = 0; row < rows; row++) {
      tokens[1 + 2 * row] = "demo:" + row;
      tokens[2 + 2 * row] = "row " + row;
    }
    try (ServerConnection connection = open(primary)) {
      connection.ask(tokens);
    } catch (ServerException failure) {
      throw new EnvironmentException(failure.text(), failure);
    }
  }

  @Override
  public OptionalLong read(DemoNode node) {
    try (ServerConnection connection = open(node)) {
      Long keys = Longs.tryParse(connection.ask("DBSIZE"));
      return keys == null ? OptionalLong.empty() : OptionalLong.of(keys);
    } catch (ServerException notYet) {
      return OptionalLong.empty();
    }
  }

  private static ServerConnection open(DemoNode node) throws ServerException {
    return SidePort.connect(
        new Address(node.address(), node.port(), "default", Optional.empty(), Optional.empty()),
        QUERY_TIMEOUT);
  }

  @Override
  public String lastWords(DemoNode node) {
    return LogTail.lastWords(logFile(node), LogTail.text(logFile(node), 0));
  }

  @Override
  public List<String> shell(DemoNode node) {
    return List.of(
        program.client(),
        "-h",
        node.address(),
        "-p",
        String.valueOf(node.port()),
        "INFO",
        "replication");
  }

  @Override
  public int port() {
    return 16379;
  }

  @Override
  public int agentPort() {
    return 18009;
  }

  @Override
  public Map<String, Object> keys(String address, Path passwordFile, Ports ports) {
    return ImmutableMap.of(
        "settings", Maps.filterKeys(SETTINGS, name -> !name.equals("maxmemory")),
        "users", Map.of(USER, Map.of("password-file", passwordFile.toString())),
        "sentinel", Map.of("listen", address + ":" + ports.of(SENTINEL_PORT)));
  }

  @Override
  public Map<String, String> urls(String writers, String readers, Ports ports) {
    String login = "redis://" + USER + ":" + PASSWORD + "@";
    return ImmutableMap.of(
        "writers",
        login + writers,
        "readers",
        login + readers,
        "Sentinels",
        ports.onAllNodes(SENTINEL_PORT) + " (master name: demo)");
  }
}
