package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Outcome;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.PrimaryLocation;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby to which an outdated name leads clients, or whose own resolver is outdated. */
@Tag("ci")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LateDnsIT {
  private static final List<String> HBA = List.of("host all app 127.0.0.0/8 scram-sha-256");
  private static final String RECEIVER = "SELECT pid FROM pg_stat_wal_receiver;";

  private final Map<Node, ClientSessions> sessions = new HashMap<>();
  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11, s -> s.hba(HBA));
  private final Node replica = cluster.node(12, s -> s.hba(HBA));

  @BeforeAll
  void startServers() {
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    cluster.sql(primary, "CREATE ROLE app LOGIN SUPERUSER PASSWORD 'app'; CREATE TABLE t (n int);");
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
  }

  @AfterAll
  void stopServers() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t VALUES (1)",
        "BEGIN READ WRITE",
        "LISTEN news",
        "DO 'BEGIN DELETE FROM t; END'"
      })
  void writerIsDisconnectedAndAReaderWithAnErrorIsNot(String write) throws Exception {
    try (Connection writer = connect(replica, "shop");
        Connection reader = connect(replica, "shop")) {
      assertThatThrownBy(() -> run(writer, write)).isInstanceOf(SQLException.class);
      run(writer, "ROLLBACK");
      assertThatThrownBy(() -> run(reader, "SELECT 1 / 0")).isInstanceOf(SQLException.class);

      assertThat(sessions(replica).disconnectWriters()).isPositive();

      assertThat(writer.isValid(30)).isFalse();
      assertThat(reader.isValid(30)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void oldSessionsEndBetweenTheirTransactionsAndBackupsGoOn(String tracking) throws Exception {
    String receiver = cluster.sql(replica, RECEIVER);
    try (Connection reader = connect(replica, "shop");
        Connection dump = connect(replica, "pg_dumpall")) {
      run(reader, "SET track_activities = " + tracking);
      assertThat(sessions(replica).disconnectOlderThan(Duration.ofHours(1))).isTrue();
      run(reader, "BEGIN");
      assertThat(sessions(replica).disconnectOlderThan(Duration.ZERO)).isFalse();
      run(reader, "COMMIT");

      sessions(replica).disconnectOlderThan(Duration.ZERO);

      cluster.awaitSql(
          replica, "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'shop';", "0");
      assertThat(sessions(replica).disconnectOlderThan(Duration.ZERO)).isTrue();
      assertThat(dump.isValid(30)).isTrue();
      assertThat(cluster.sql(replica, RECEIVER)).isEqualTo(receiver);
    }
  }

  /** Nobody reads the dump at first, so it is still running when everybody is disconnected. */
  @Test
  void pgDumpGoesOn() throws Exception {
    cluster.sql(primary, "CREATE TABLE big AS SELECT 'row ' || generate_series(1, 50000);");
    cluster.awaitSql(replica, "SELECT to_regclass('big');", "big");
    ProcessBuilder program =
        new ProcessBuilder(
            TestCluster.bin("pg_dump").toString(),
            "-Uapp",
            "-h" + replica.address(),
            "-p" + cluster.port(),
            "postgres");
    program.environment().putAll(Map.of("PGPASSWORD", "app", "PGAPPNAME", "nightly"));
    Process dump = program.redirectErrorStream(true).start();
    cluster.awaitSql(
        replica, "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'COPY public.big%';", "1");

    sessions(replica).disconnectWriters();
    sessions(replica).disconnectOlderThan(Duration.ZERO);

    assertThat(dump.inputReader().lines().filter(line -> line.startsWith("row ")).count())
        .isEqualTo(50000);
    assertThat(dump.waitFor()).isZero();
    cluster.awaitSql(
        replica, "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'nightly';", "0");
  }

  @Test
  void writerIsFoundBehindALongStatement() throws Exception {
    writerIsDisconnectedAndAReaderWithAnErrorIsNot(
        "INSERT INTO t VALUES (1)" + ", (1)".repeat(5000));
  }

  @Test
  void writerIsFoundWithoutTheLog() throws Exception {
    try (Connection writer = connect(replica, "shop")) {
      run(writer, "SET log_min_messages = panic");
      assertThatThrownBy(() -> run(writer, "DELETE FROM t")).hasMessageContaining("read-only");

      assertThat(sessions(replica).disconnectWriters()).isPositive();

      assertThat(writer.isValid(30)).isFalse();
    }
  }

  @Test
  void primaryKeepsAllItsClients() throws Exception {
    try (Connection client = connect(primary, "shop")) {
      run(client, "SET default_transaction_read_only = on");
      assertThatThrownBy(() -> run(client, "DELETE FROM t")).hasMessageContaining("read-only");

      assertThat(sessions(primary).disconnectWriters()).isZero();
      assertThat(sessions(primary).disconnectOlderThan(Duration.ZERO)).isFalse();

      assertThat(client.isValid(30)).isTrue();
    }
  }

  /** The primary name is {@code localhost}, where no server listens. */
  @Test
  void replicaKeepsTheAddressWhileTheNameLeadsElsewhere() {
    RoleNames names =
        new RoleNames(DnsName.of("localhost"), Optional.empty(), Duration.ZERO, Duration.ZERO);
    PrimaryLocation location =
        new PrimaryLocation(
            primary.id(),
            primary.address(),
            cluster.port(),
            Optional.empty(),
            Optional.of(Instant.EPOCH));
    Node patient = cluster.again(replica, s -> s.nameTimeout(Duration.ofHours(1)));

    var result =
        cluster.run(
            resolving(patient, "localhost")
                .follow(() -> new Assignment(Role.REPLICA, 2, false, names, location)));

    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    assertThat(result.notes())
        .anyMatch(note -> note.contains("by the address " + primary.address()));
  }

  @Test
  void replicaThatTheNameHasLedToAnotherReplicaTurnsToThePrimary() {
    Node third = cluster.node(13);
    assertThat(cluster.init(third).outcome()).isEqualTo(Outcome.DONE);
    cluster.sql(replica, "SELECT pg_create_physical_replication_slot('i_13');");
    Supplier<Assignment> assignment = TestCluster.replicaOfPublished(primary);
    String sender = "SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming';";
    cluster.run(resolving(third, replica.address()).follow(assignment));
    cluster.awaitSql(third, sender, replica.address());
    cluster.awaitSql(primary, "SELECT count(*) FROM pg_stat_replication;", "1");

    cluster.run(
        resolving(third, replica.address()).follow(assignment).stream()
            .filter(step -> step.name().equals("turn to the primary"))
            .toList());

    assertThat(cluster.sql(third, sender)).isEqualTo(primary.address());
  }

  private EngineNode resolving(Node node, String host) {
    Commands commands = new ProcessCommands(System.getenv());
    Cloud cloud = new LateNameCloud(cluster.context(node, commands).cloud(), host, 0);
    return new PostgresEngine().node(cluster.context(node, commands, cloud));
  }

  /** Kept as an agent does, so that later tests read on in the log. */
  private ClientSessions sessions(Node node) {
    return sessions.computeIfAbsent(
        node, any -> cluster.engine(node).clientSessions().orElseThrow());
  }

  private Connection connect(Node node, String application) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/postgres?ApplicationName=%s"
            .formatted(node.address(), cluster.port(), application),
        "app",
        "app");
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
