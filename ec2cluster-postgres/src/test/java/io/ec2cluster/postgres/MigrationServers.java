package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.migration.MigrationStatus;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.testing.standin.TestSecrets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * A source with the database {@code shop}, and a new cluster. The source's user {@code master} has
 * the rights of an RDS master user, and the role {@code app} owns the data. The properties {@code
 * ec2cluster.test.source-bin} and {@code ec2cluster.test.postgres-bin} choose other versions.
 */
final class MigrationServers implements AutoCloseable {
  static final String SHOP = "shop";
  static final String PASSWORD = TestSecrets.MARK + " 'of\\:\"both";

  final TestCluster oldCluster = new TestCluster();
  final TestCluster newCluster = new TestCluster();
  final Node source = oldCluster.node(11, this::sourceSettings);
  final Node target = newCluster.node(21, this::targetSettings);

  private final Path passwordFile = newCluster.secret("source.password", PASSWORD);
  private Commands commands = new ProcessCommands(System.getenv());

  void create() {
    oldCluster.init(source).orThrow();
    newCluster.init(target).orThrow();
    oldCluster.sql(
        source,
        """
        SET password_encryption = 'scram-sha-256';
        CREATE ROLE app LOGIN PASSWORD %1$s;
        CREATE ROLE master LOGIN CREATEROLE CREATEDB REPLICATION PASSWORD %1$s IN ROLE app, pg_signal_backend;
        CREATE DATABASE shop OWNER app;
        """
            .formatted(literal(PASSWORD)));
    sql(source, SHOP, "GRANT ALL ON SCHEMA public TO app");
    asApp(
        source,
        "CREATE TABLE orders (id bigserial PRIMARY KEY, note text); INSERT INTO orders (note) SELECT 'old' FROM generate_series(1, 1000)");
  }

  PostgresSettingsBuilder sourceSettings(PostgresSettingsBuilder settings) {
    return settings(settings, "source-bin");
  }

  PostgresSettingsBuilder targetSettings(PostgresSettingsBuilder settings) {
    return settings(settings, "postgres-bin");
  }

  private static PostgresSettingsBuilder settings(
      PostgresSettingsBuilder settings, String property) {
    Optional.ofNullable(System.getProperty("ec2cluster.test." + property))
        .map(Path::of)
        .ifPresent(settings::binDirectory);
    return settings
        .hba(
            List.of(
                "host all master,app,ec2cluster_migration 127.0.0.0/8 scram-sha-256",
                "host all " + TestCluster.serverUser() + " 127.0.0.0/8 trust"))
        .settings(
            Map.of(
                "fsync",
                "off",
                "shared_buffers",
                "16MB",
                "wal_level",
                "logical",
                "max_prepared_transactions",
                "2",
                "wal_retrieve_retry_interval",
                "200ms",
                "log_statement",
                "mod"));
  }

  /** The source does not show passwords to {@code master}. */
  void setPasswordOfApp() {
    newCluster.sql(
        target,
        "SET log_statement = none;\nSET password_encryption = 'scram-sha-256';\nALTER ROLE app PASSWORD "
            + literal(PASSWORD));
  }

  void useSuperuser() {
    sql(source, "postgres", "ALTER ROLE master SUPERUSER");
  }

  /** Lets a test see or disturb the programs that the commands run. */
  void wrapCommands(UnaryOperator<Commands> wrapper) {
    commands = wrapper.apply(new ProcessCommands(System.getenv()));
  }

  /** Starts, with flags as on the command line. Other words are databases. */
  Report start(int exitCode, String... flags) {
    return run(target, "start", startOptions(flags), exitCode);
  }

  String url() {
    return "postgresql://master@%s:%d".formatted(source.address(), oldCluster.port());
  }

  MigrateStartOptions startOptions(String... flags) {
    List<String> given = List.of(flags);
    return new MigrateStartOptions(
        url(),
        Optional.of(passwordFile),
        Optional.empty(),
        given.stream().filter(flag -> !flag.startsWith("--")).toList(),
        given.contains("--offline"),
        given.contains("--reverse"),
        given.contains("--copy-again"),
        Duration.ofMinutes(2));
  }

  Report switchOver(int exitCode, String... flags) {
    return run(
        target, "switch", switchOptions(Duration.ofMinutes(2), Optional.empty(), flags), exitCode);
  }

  static MigrateSwitchOptions switchOptions(
      Duration deadline, Optional<Path> clientCommand, String... flags) {
    List<String> given = List.of(flags);
    return new MigrateSwitchOptions(
        given.contains("--back"),
        Optional.of(deadline),
        given.contains("--skip-comparison"),
        2,
        clientCommand,
        List.of());
  }

  Report end(String command, int exitCode) {
    return run(target, command, new MigrateEndOptions(Optional.empty(), false), exitCode);
  }

  Report run(Node node, String command, Record options, int exitCode) {
    Report report = run(node, command, options, false);
    TestSecrets.assertNoneIn(report.toString());
    assertThat(report.exitCode()).as(report.toString()).isEqualTo(exitCode);
    return report;
  }

  Report run(Node node, String command, Record options, boolean dryRun) {
    try (Ec2Cluster cluster = newCluster.open(node, commands)) {
      return cluster.run(PostgresEngine.ID, "migrate " + command, options, dryRun);
    }
  }

  MigrationStatus status() {
    return status(target);
  }

  MigrationStatus status(Node node) {
    try (Ec2Cluster cluster = newCluster.open(node, commands)) {
      return (MigrationStatus)
          cluster.ask(PostgresEngine.ID, "migrate status", new NoSettings()).value();
    }
  }

  Connection connect(Node node, String database, String role) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", role);
    properties.setProperty("password", PASSWORD);
    properties.setProperty("PGDBNAME", database);
    properties.setProperty("preferQueryMode", "simple");
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/".formatted(node.address(), node.settings().port().orElseThrow()),
        properties);
  }

  /** As a superuser; the first value of the last answer. */
  String sql(Node node, String database, String sql) {
    return sql(node, database, TestCluster.serverUser(), sql);
  }

  String asApp(Node node, String sql) {
    return sql(node, SHOP, "app", sql);
  }

  private String sql(Node node, String database, String role, String sql) {
    try (Connection connection = connect(node, database, role)) {
      return value(connection, sql);
    } catch (SQLException failure) {
      throw new AssertionError(sql + ": " + failure.getMessage(), failure);
    }
  }

  static String value(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      ResultSet result = statement.getResultSet();
      return result.next() ? String.valueOf(result.getString(1)) : "";
    }
  }

  /** Changes the read-only copy, as a careless test would. */
  void changeCopy(String sql) {
    try (Connection connection = connect(target, SHOP, TestCluster.serverUser())) {
      value(connection, "SET default_transaction_read_only = off");
      value(connection, sql);
    } catch (SQLException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Opens the source's database if it was closed. */
  void assertNothingIsLeft() {
    sql(source, "postgres", "ALTER DATABASE shop ALLOW_CONNECTIONS true");
    String names =
        """
        SELECT string_agg(name, ', ') FROM (SELECT slot_name::text FROM pg_replication_slots WHERE slot_type = 'logical'
          UNION ALL SELECT subname FROM pg_subscription UNION ALL SELECT pubname FROM pg_publication
          UNION ALL SELECT roname FROM pg_replication_origin
          UNION ALL SELECT nspname FROM pg_namespace WHERE nspname ~ 'migration'
          UNION ALL SELECT rolname FROM pg_roles WHERE rolname ~ 'migration') left_over (name)
        """;
    for (Node node : List.of(source, target)) {
      assertThat(sql(node, "postgres", names)).isEqualTo("null");
      if (!sql(node, "postgres", "SELECT 1 FROM pg_database WHERE datname = 'shop'").isEmpty()) {
        assertThat(sql(node, SHOP, names)).isEqualTo("null");
      }
    }
  }

  /** Inserts orders wherever it can, and remembers those that were confirmed. */
  final class Writer implements AutoCloseable {
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final CompletableFuture<Void> work =
        CompletableFuture.runAsync(this::write, task -> new Thread(task).start());

    private void write() {
      for (int attempt = 0; !ended.get(); attempt++) {
        try (Connection connection = connect(attempt % 2 == 0 ? source : target, SHOP, "app")) {
          while (!ended.get()) {
            confirmed.add(
                value(
                    connection,
                    "INSERT INTO orders (note) VALUES ('#' || random()) RETURNING id || note"));
            value(
                connection,
                "UPDATE orders SET note = random() WHERE id = 1; SELECT pg_sleep(0.002)");
          }
        } catch (SQLException refused) {
          failures.incrementAndGet();
          LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
      }
    }

    int failures() {
      return failures.get();
    }

    /** Waits for some more confirmed rows. */
    void awaitProgress() {
      int goal = confirmed.size() + 10;
      long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (confirmed.size() < goal) {
        assertThat(System.nanoTime() - end).as("the writer is stuck").isNegative();
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      }
    }

    /** Ends it, and asserts that a server has every confirmed row. */
    void assertAllOn(Node node) {
      awaitProgress();
      close();
      List<String> found =
          Splitter.on(' ')
              .splitToList(asApp(node, "SELECT string_agg(id || note, ' ') FROM orders"));
      assertThat(Sets.difference(confirmed, Set.copyOf(found))).as("lost rows").isEmpty();
    }

    @Override
    public void close() {
      ended.set(true);
      work.join();
    }
  }

  Writer writer() {
    Writer writer = new Writer();
    writer.awaitProgress();
    return writer;
  }

  @Override
  public void close() {
    newCluster.close();
    oldCluster.close();
  }
}
