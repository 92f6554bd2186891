package io.ec2cluster.postgres;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Longs;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.demo.DemoApplication;
import io.ec2cluster.internal.demo.DemoNode;
import io.ec2cluster.internal.demo.DemoServers;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.ProgramSearch;
import io.ec2cluster.postgres.internal.server.ServerLog;
import io.ec2cluster.postgres.internal.server.ServerProcesses;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.spi.Commands;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The servers of the demonstration. */
final class PostgresDemoServers implements DemoServers, DemoApplication {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

  /** sun_path holds 108 bytes with the NUL at its end (unix(7)). */
  private static final int LONGEST_SOCKET_PATH = 107;

  /**
   * Durability is not needed: the data is removed within minutes. Fetched packages lack LLVM, which
   * the JIT compiler would load.
   */
  private static final Map<String, Object> SETTINGS =
      ImmutableMap.of("shared_buffers", "16MB", "fsync", "off", "jit", "off");

  private final Commands commands;
  private final Machine machine;
  private final ProgramSearch.Found binaries;
  private final String user;

  PostgresDemoServers(
      Commands commands, Machine machine, ProgramSearch.Found binaries, String user) {
    this.commands = commands;
    this.machine = machine;
    this.binaries = binaries;
    this.user = user;
  }

  static Path dataDirectory(DemoNode node) {
    return node.directory().resolve("data");
  }

  @Override
  public String software() {
    return binaries + ", run as user '" + user + "'";
  }

  @Override
  public Map<String, Object> section(DemoNode node) {
    return ImmutableMap.<String, Object>builder()
        .put("data-directory", dataDirectory(node).toString())
        .put("bin-directory", binaries.folder().toString())
        .put("port", node.port())
        .put("user", user)
        .put("settings", SETTINGS)
        .buildOrThrow();
  }

  @Override
  public void checkPlace(Path parent, Path nodeDirectory) throws InterruptedException {
    requireOwnSocket(nodeDirectory);
    DemoApplication.requireEntry(commands, user, parent);
  }

  @Override
  public void write(DemoNode primary, int rows) throws InterruptedException {
    sql(primary)
        .execute(
            "CREATE TABLE public.demo AS SELECT n, 'row ' || n AS text FROM generate_series(1, "
                + rows
                + ") n;");
  }

  @Override
  public OptionalLong read(DemoNode node) throws InterruptedException {
    return sql(node)
        .rowIfAnswered("SELECT count(*) FROM public.demo;")
        .map(row -> Longs.tryParse(row.get(0)))
        .map(OptionalLong::of)
        .orElse(OptionalLong.empty());
  }

  @Override
  public String lastWords(DemoNode node) {
    return new ServerLog(layout(node)).logTail();
  }

  @Override
  public List<String> shell(DemoNode node) {
    Path psql = binaries.folder().resolve("psql");
    Stream<String> become =
        machine.privileged() ? Stream.of("runuser", "-u", user, "--") : Stream.of();
    return Stream.concat(
            become,
            Stream.of(
                psql.toString(),
                "-h",
                socketDirectory(node.directory()).toString(),
                "-p",
                String.valueOf(node.port()),
                "-U",
                user,
                "-c",
                "SELECT count(*), pg_is_in_recovery() FROM demo",
                "postgres"))
        .toList();
  }

  @Override
  public int port() {
    return 15432;
  }

  @Override
  public int agentPort() {
    return 18008;
  }

  /**
   * An application is tried with the server's usual memory and durability. Its tests may create
   * databases.
   */
  @Override
  public Map<String, Object> keys(String address, Path passwordFile, Ports ports) {
    return ImmutableMap.of(
        "settings", Map.of("jit", "off"),
        "users", Map.of(USER, Map.of("password-file", passwordFile.toString(), "admin", true)),
        "databases", Map.of(USER, Map.of("owner", USER)),
        "hba", List.of("host all " + USER + " 127.0.0.0/8 scram-sha-256"));
  }

  @Override
  public Map<String, String> urls(String writers, String readers, Ports ports) {
    String login = "postgresql://" + USER + ":" + PASSWORD + "@";
    String jdbc = "/%1$s?user=%1$s&password=%2$s".formatted(USER, PASSWORD);
    return ImmutableMap.of(
        "writers", login + writers + "/" + USER,
        "readers", login + readers + "/" + USER,
        "pgjdbc", "jdbc:postgresql://" + writers + jdbc,
        "our driver", "jdbc:ec2cluster:postgresql://" + ports.onAllNodes(agentPort()) + jdbc);
  }

  private LocalSql sql(DemoNode node) {
    PostgresLayout layout = layout(node);
    return new LocalSql(
        layout,
        new ServerPrograms(commands, layout, machine),
        new ServerProcesses(layout.dataDirectory()),
        QUERY_TIMEOUT);
  }

  private PostgresLayout layout(DemoNode node) {
    Path data = dataDirectory(node);
    return new PostgresLayout(
        binaries.version(),
        binaries.folder(),
        data,
        data,
        Optional.empty(),
        user,
        node.port(),
        data.resolveSibling("data.log"));
  }

  /** A server outside the package's place has its socket directory beside its data. */
  private static Path socketDirectory(Path nodeDirectory) {
    return nodeDirectory.resolve("data.socket");
  }

  /** In a shared directory, the sockets of servers with the same port would collide. */
  private void requireOwnSocket(Path nodeDirectory) {
    Path socket = socketDirectory(nodeDirectory).resolve(".s.PGSQL." + port());
    int length = socket.toString().getBytes(StandardCharsets.UTF_8).length;
    if (length > LONGEST_SOCKET_PATH || socket.startsWith(machine.at("/var/lib"))) {
      throw new UsageException(
          ("the socket %s cannot be used: found %s bytes, expected a place outside of /var/lib and a name of at "
                  + "most %s bytes; choose another place with --directory")
              .formatted(socket, length, LONGEST_SOCKET_PATH));
    }
  }
}
