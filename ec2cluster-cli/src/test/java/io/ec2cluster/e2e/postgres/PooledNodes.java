package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Two nodes with agents, TLS and {@code postgres.pooler}, and the user and database {@code app}.
 */
final class PooledNodes implements AutoCloseable {
  static final String PASSWORD = "of-the-application";
  static final String MEMBERS_PASSWORD = "of-members";

  final int port = LoopbackPorts.free();
  final PostgresNodes nodes;
  final Node first;
  final Node second;
  private final Map<Node, ToolRun> agents = new HashMap<>();

  /** Starts nothing yet. */
  PooledNodes(String... hba) throws IOException, InterruptedException {
    String section =
        """
        pooler: true
          pooler-port: %d
          password: ssm:/members
          users: {app: {password: "ssm:/app"}}
          databases: {app: {}}
          hba: [%s]\
        """
            .formatted(
                port,
                Stream.of(hba).map(line -> "'" + line + "'").collect(Collectors.joining(", ")));
    nodes =
        new PostgresNodes(
            BackEnd.local()
                .failingOver(LoopbackPorts.free())
                .with(section, "")
                .setting("ssl", "on")
                .setting("ssl_cert_file", "../../tls.pem")
                .setting("ssl_key_file", "../../tls.pem")
                .setting("ssl_ca_file", "../../tls.pem"));
    first = nodes.node(11);
    second = nodes.node(12);
    store("members", MEMBERS_PASSWORD);
    store("app", PASSWORD);
    renewCertificate();
  }

  void start() {
    for (Node node : List.of(first, second)) {
      nodes.init(node).expect(0);
      startAgent(node);
    }
    awaitServing(first);
    awaitServing(second);
  }

  void awaitServing(Node node) {
    Eventually.holds(() ->
        assertThatCode(() -> connect(node, port, "app?user=app").close())
            .doesNotThrowAnyException());
  }

  void startAgent(Node node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  ToolRun agent(Node node) {
    return Objects.requireNonNull(agents.get(node));
  }

  void store(String name, String password) throws IOException {
    Files.writeString(
        Files.createDirectories(nodes.folder().resolve("cloud/ssm")).resolve(name), password);
  }

  /** Replaces the servers' key and certificate, and returns the file with the certificate alone. */
  Path renewCertificate() throws IOException, InterruptedException {
    String script =
        """
        umask 077
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=maindb -keyout new.pem -out root.crt 2>/dev/null
        cat root.crt >>new.pem; chown "$0" new.pem; mv new.pem tls.pem
        """;
    assertThat(
            new ProcessBuilder("sh", "-ec", script, nodes.user())
                .directory(nodes.folder().toFile())
                .start()
                .waitFor())
        .isZero();
    return nodes.folder().resolve("root.crt");
  }

  /** The login is the end of a URL, such as {@code app?user=app}. */
  Connection connect(Node node, int at, String login) throws SQLException {
    Properties defaults = new Properties();
    defaults.putAll(
        Map.of(
            "password",
            PASSWORD,
            "sslmode",
            "require",
            "socketTimeout",
            "60",
            "preferQueryMode",
            "simple"));
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/%s".formatted(node.address(), at, login), defaults);
  }

  /** Starts pgbench as {@code app}, with a script of its own. */
  Process pgbench(Node node, int at, String script, String... options) throws IOException {
    Path file = Files.writeString(Files.createTempFile(nodes.folder(), "script", ".sql"), script);
    ProcessBuilder builder =
        new ProcessBuilder(PostgresNodes.bin("pgbench").toString(), "-nf", file.toString());
    builder.command().addAll(List.of(options));
    builder
        .environment()
        .putAll(
            Map.of(
                "PGHOST",
                node.address(),
                "PGPORT",
                String.valueOf(at),
                "PGDATABASE",
                "app",
                "PGUSER",
                "app",
                "PGPASSWORD",
                PASSWORD));
    return builder.redirectErrorStream(true).start();
  }

  /** The output of a pgbench in which no transaction has failed. */
  static String output(Process pgbench) throws IOException, InterruptedException {
    String output = new String(pgbench.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(pgbench.waitFor()).as(output).isZero();
    return output;
  }

  /** A node's PgBouncer, while it runs. */
  Optional<ProcessHandle> pooler(Node node) {
    return PostgresNodes.pooler(node.data());
  }

  @Override
  public void close() throws IOException {
    for (Node node : agents.keySet()) {
      agent(node).process().destroyForcibly().onExit().join();
      for (Path log :
          List.of(agent(node).errors(), node.folder().resolve("data.pooler/pgbouncer.log"))) {
        System.out.println(Files.exists(log) ? Files.readString(log) : "");
      }
    }
    nodes.close();
  }
}
