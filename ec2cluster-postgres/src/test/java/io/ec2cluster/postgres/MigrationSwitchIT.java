package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.MigrationServers.SHOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.migration.Difference;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Forwarding;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The comparison of the rows, and what would differ for applications, on real servers. */
@Tag("ci")
class MigrationSwitchIT {
  private final MigrationServers servers = new MigrationServers();
  private final Node source = servers.source;
  private final Node target = servers.target;
  private final AtomicInteger sessions = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();

  @BeforeEach
  void startServers() {
    servers.create();
  }

  @AfterEach
  void stopServers() {
    servers.close();
  }

  @Test
  void interruptedComparisonGoesOnAndHoldsUntilAClientWritesToTheCopy() {
    servers.asApp(
        source,
        """
        CREATE TABLE wide (id int PRIMARY KEY, big bigint, word text, day date) WITH (fillfactor = 10);
        INSERT INTO wide SELECT n, n, '', '2020-01-01' FROM generate_series(1, 50000) n; ANALYZE wide;
        CREATE MATERIALIZED VIEW nightly AS SELECT random(); CREATE MATERIALIZED VIEW hourly AS SELECT min(id) FROM wide;
        CREATE UNIQUE INDEX ON hourly (min)
        """);
    servers.start(0);
    count(Integer.MAX_VALUE);
    compare(0, false);
    int all = reads.get();
    count(2);
    compare(5, true);

    count(Integer.MAX_VALUE);
    compare(0, false);

    assertThat(reads.get()).isPositive().isEqualTo(all - 2);
    assertThat(servers.status().databases().get(0).comparedTables()).contains(2);

    for (String damage :
        List.of(
            "UPDATE wide SET word = NULL WHERE id = 50000",
            "SET session_replication_role = replica; UPDATE wide SET big = 3 - big WHERE id < 3",
            "ALTER TABLE wide DISABLE TRIGGER ALL; UPDATE wide SET day = day + 1 WHERE id = 25000; ALTER TABLE wide ENABLE TRIGGER ALL")) {
      servers.changeCopy(damage);
      assertThat(servers.switchOver(3).message()).contains("different rows in public.wide.");
      servers.changeCopy(
          "UPDATE wide SET big = id, word = '', day = '2020-01-01' WHERE id IN (1, 2, 25000, 50000)");
      compare(0, false);
    }
    servers.setPasswordOfApp();
    assertThat(
            servers.asApp(
                target, "SELECT vacuum_count > 0 FROM pg_stat_user_tables WHERE relname = 'wide'"))
        .as("whether the copy was vacuumed")
        .isEqualTo("t");
    try (MigrationServers.Writer writer = servers.writer()) {
      compare(0, true);
      String nightly = servers.asApp(target, "TABLE nightly");
      servers.asApp(
          source, "DELETE FROM wide WHERE id = 1; REFRESH MATERIALIZED VIEW CONCURRENTLY hourly");
      count(0);
      servers.switchOver(0);
      assertThat(servers.asApp(target, "TABLE nightly")).isEqualTo(nightly);
      assertThat(servers.asApp(target, "TABLE hourly")).isEqualTo("2");
      writer.assertAllOn(target);
    }
    assertThat(servers.asApp(target, "SELECT count(*) FROM pg_trigger")).isEqualTo("0");
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
  }

  @Test
  void sessionsDoNotGrowWithTheTablesAndTheWayBackCanBeCompared() {
    servers.useSuperuser();
    servers.start(0, "--reverse");
    count(Integer.MAX_VALUE);
    compare(0, false);
    servers.switchOver(0);
    int few = sessions.get();
    int fewOnSource = sessionsOnSource();
    compare(0, false);
    assertThat(servers.switchOver(0, "--back").notes())
        .anyMatch(note -> note.contains("still holds"));
    servers.asApp(
        source,
        "DO $$ BEGIN FOR n IN 1..40 LOOP EXECUTE format('CREATE TABLE t%s (id serial PRIMARY KEY); INSERT INTO t%1$s VALUES (1)', n); END LOOP; END $$");
    servers.start(0, "--reverse", "--copy-again");

    count(Integer.MAX_VALUE);
    compare(0, false);
    servers.switchOver(0);

    assertThat(sessions.get()).isLessThan(few + 10);
    assertThat(sessionsOnSource()).isPositive().isLessThan(fewOnSource + 10);
    compare(0, false);
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(strings = {SHOP, "--offline"})
  void settingsAndAttributesAreCarriedOver(String flag) {
    servers.oldCluster.append(
        source, "postgresql.conf", "app.key = '" + TestSecrets.MARK + "'\nivfflat.probes = 9\n");
    set(source, "timezone = 'America/New_York'");
    set(source, "search_path = \"a, b\", public");
    servers.sql(source, SHOP, "ALTER ROLE app BYPASSRLS");
    servers.asApp(source, "CREATE VIEW signing AS SELECT current_setting('App.key')");
    servers.asApp(source, "CREATE MATERIALIZED VIEW epoch AS SELECT to_timestamp(0)::date");
    servers.sql(target, "postgres", "CREATE ROLE app LOGIN");
    servers.setPasswordOfApp();

    servers.start(0, flag);
    TestSecrets.assertNoneIn(servers.sql(target, SHOP, "SELECT subconninfo FROM pg_subscription"));
    TestSecrets.assertNoneIn(servers.sql(target, "postgres", "TABLE ec2cluster_migration.record"));
    servers.switchOver(0);

    assertThat(
            servers.asApp(
                target,
                "SELECT concat_ws('|', (TABLE epoch), current_setting('search_path'), rolbypassrls) FROM pg_roles WHERE rolname = 'app'"))
        .isEqualTo("1969-12-31|\"a, b\", public|t");
    assertThat(servers.asApp(target, "SELECT (TABLE signing) || current_setting('ivfflat.probes')"))
        .isEqualTo(TestSecrets.MARK + "9");
    servers.end("finish", 0);
    assertThat(target.data().resolveSibling("")).isDirectoryNotContaining("glob:**source-pgpass");
  }

  @Test
  void breakingDifferencesStopTheSwitchUntilTheyAreMendedOrAccepted()
      throws SQLException, IOException {
    servers.sql(
        source,
        SHOP,
        """
        CREATE ROLE boss; GRANT boss TO app; GRANT pg_monitor TO master;
        CREATE VIEW lent AS SELECT 1; ALTER VIEW lent OWNER TO boss; CREATE EXTENSION citext VERSION '1.4';
        ALTER TABLE orders ADD written_by bigint DEFAULT txid_current()
        """);
    servers.sql(target, "postgres", "CREATE ROLE boss SUPERUSER");
    servers.start(0);
    servers.setPasswordOfApp();
    set(source, "IntervalStyle = iso_8601");
    servers.sql(source, SHOP, "ALTER ROLE ALL SET app.region = north");
    Path hba = target.data().resolve("pg_hba.conf");
    String lines = Files.readString(hba);

    try (Connection client = servers.connect(source, SHOP, "app")) {
      for (String refusing :
          List.of(
              "host shop +app 127.0.0.0/8 reject\n" + lines,
              "host all all 10.0.0.0/8 md5\nhost all all ::/0 md5\nhost other app all md5\n")) {
        Files.writeString(hba, refusing);
        assertThat(servers.status().differences())
            .filteredOn(Difference::breaking)
            .extracting(Difference::name)
            .containsExactlyInAnyOrder(
                "login:app",
                "role:app",
                "owner:boss",
                "transaction-ids:shop",
                "setting:app.region",
                "setting:IntervalStyle");
      }
      assertThat(accepting(3, "role:app", "owner:boss").message())
          .contains("--accept login:app", "public.orders.written_by")
          .doesNotContain("boss");
      assertThat(client.isValid(10)).isTrue();

      Files.writeString(hba, lines);
      set(target, "IntervalStyle = iso_8601");
      servers.sql(target, "postgres", "ALTER DATABASE shop SET app.region = north");
      assertThat(accepting(0, "role:app", "owner:boss", "transaction-ids:shop").notes())
          .anyMatch(note -> note.contains("citext has the version 1.4"));
    }
  }

  @Test
  void abandonedSwitchIsNoticedAndTheUsersProgramIsLeftToTheNextCommand()
      throws InterruptedException {
    servers.start(0);
    Forwarding agent = servers.newCluster.engine(target).forwarding().orElseThrow();
    MigrateSwitchOptions options =
        MigrationServers.switchOptions(Duration.ofMinutes(2), Optional.of(Path.of("/bin/true")));
    servers.wrapCommands(real ->
        command -> {
          if (command.arguments().contains("resume")) {
            assertThat(agent.abandonedSwitch()).as("while the command runs").isEmpty();
            return new CommandResult(1, false, "", "failed", Duration.ZERO);
          }
          return real.run(command);
        });
    servers.run(target, "switch", options, 5);
    servers.wrapCommands(real -> real);
    assertThat(agent.abandonedSwitch()).isPresent();

    // The same plan as the agent's.
    servers.switchOver(0);

    assertThat(agent.abandonedSwitch()).isEmpty();
    assertThat(servers.status().warnings()).anyMatch(warning -> warning.contains("paused"));
    assertThat(servers.run(target, "switch", options, 0).steps())
        .anyMatch(step -> step.name().equals("resume the clients"));
    assertThat(servers.status().warnings()).isEmpty();
  }

  private void set(Node node, String assignment) {
    servers.sql(node, "postgres", "ALTER SYSTEM SET " + assignment);
    servers.sql(node, "postgres", "SELECT pg_reload_conf()");
  }

  private Report accepting(int exitCode, String... names) {
    return servers.run(
        target,
        "switch",
        new MigrateSwitchOptions(
            false, Optional.of(Duration.ofMinutes(2)), true, 1, Optional.empty(), List.of(names)),
        exitCode);
  }

  private void compare(int exitCode, boolean again) {
    servers.run(target, "compare", new MigrateCompareOptions(1, again), exitCode);
  }

  /** Those in the moved database since {@link #count}. */
  private int sessionsOnSource() {
    return Integer.parseInt(
        servers.sql(
            source, "postgres", "SELECT sessions FROM pg_stat_database WHERE datname = 'shop'"));
  }

  /** Counts this cluster's sessions except those that poll, and fails after that many reads. */
  private void count(int allowedReads) {
    servers.sql(source, SHOP, "SELECT pg_stat_reset()");
    sessions.set(0);
    reads.set(0);
    servers.wrapCommands(real ->
        command -> {
          String script = command.input().orElse("");
          if (!script.contains("SELECT token") && !script.contains("pg_replication_slots")) {
            sessions.incrementAndGet();
          }
          return script.contains("pg_temp.answer()") && reads.incrementAndGet() > allowedReads
              ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
              : real.run(command);
        });
  }
}
