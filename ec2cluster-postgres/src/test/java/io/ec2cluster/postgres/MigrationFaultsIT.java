package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.MigrationServers.SHOP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Report;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.migration.MigrationStatus;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrations that are refused or disturbed, on real servers. */
@Tag("ci")
class MigrationFaultsIT {
  private static final String COUNT = "SELECT count(*) FROM orders";

  private final MigrationServers servers = new MigrationServers();
  private final Node source = servers.source;
  private final Node target = servers.target;

  @BeforeEach
  void startServers() {
    servers.create();
  }

  @AfterEach
  void stopServers() {
    servers.close();
  }

  @Test
  void allRefusalsComeAtOnceAndNothingIsChanged() {
    servers.asApp(
        source,
        """
        CREATE TABLE no_key (n int);
        CREATE TABLE late_key (n int PRIMARY KEY DEFERRABLE);
        CREATE TABLE of_json (j json[]); ALTER TABLE of_json REPLICA IDENTITY FULL;
        CREATE TABLE computed (n int, k int GENERATED ALWAYS AS (n + 1) STORED PRIMARY KEY);
        CREATE UNLOGGED TABLE volatile AS SELECT generate_series(0, 50000);
        CREATE TABLE hidden (n int PRIMARY KEY);
        ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE TRIGGER eager BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
        ALTER TABLE orders ENABLE ALWAYS TRIGGER eager;
        SELECT lo_create(0)
        """);
    servers.sql(
        source, SHOP, "SELECT pg_create_logical_replication_slot('of_another', 'pgoutput')");
    servers.sql(
        source,
        SHOP,
        """
        CREATE ROLE stranger; CREATE SEQUENCE theirs; ALTER SEQUENCE theirs OWNER TO stranger;
        ALTER ROLE master NOREPLICATION; REVOKE pg_signal_backend FROM master;
        ALTER ROLE master SET statement_timeout = '1min';
        CREATE TABLE settings (n int); INSERT INTO settings SELECT generate_series(0, 50000); GRANT SELECT ON settings TO app;
        UPDATE pg_extension SET extname = 'unknown', extconfig = ARRAY['settings'::regclass::oid], extcondition = '{""}'
        """);
    servers.sql(
        source,
        SHOP,
        """
        CREATE SUBSCRIPTION inbound CONNECTION 'host=/nowhere' PUBLICATION any_one WITH (connect = false);
        CREATE FUNCTION on_ddl() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
        CREATE EVENT TRIGGER audit ON sql_drop EXECUTE FUNCTION on_ddl();
        UPDATE pg_event_trigger SET evtowner = 'master'::regrole
        """);
    servers.asApp(source, "BEGIN; PREPARE TRANSACTION 'in doubt'");
    servers.wrapCommands(real ->
        command ->
            real.run(
                command.withInput(
                    command
                        .input()
                        .orElse("")
                        .replace("lc_monetary = E'C.", "lc_monetary = E'xx_XX."))));
    servers.sql(source, "postgres", "CREATE TABLE misplaced (n int)");
    for (String name : List.of("two", "three", "closed ALLOW_CONNECTIONS false")) {
      servers.sql(source, "postgres", "CREATE DATABASE " + name + " OWNER app");
    }
    servers.sql(target, "postgres", "CREATE DATABASE two");
    servers.sql(target, "two", "CREATE TABLE precious (n int)");

    Report refused = servers.start(3, "--reverse");

    assertThat(refused.message())
        .contains(
            "public.no_key",
            "public.late_key",
            "such as json: public.of_json",
            "replica identity: public.computed",
            "8 MB: public.volatile",
            "hide rows from the source's user: public.hidden",
            "replicated rows out: public.hidden",
            "eager on public.orders",
            "writing there: inbound",
            "no superusers here: audit",
            "prepared transactions: in doubt",
            "lacks locales: C.UTF-8",
            "large objects",
            "stay behind: of_another",
            "owners: ",
            "stranger",
            "cannot replicate",
            "GRANT pg_signal_backend TO master",
            "statement_timeout",
            "lacks extensions: unknown",
            "8 MB: public.settings",
            "public.misplaced",
            "'closed': the source allows no connections",
            "max_logical_replication_workers = 4. Raise it to 6",
            "not empty: public.precious",
            "is no superuser")
        .doesNotContain("could not check");
    servers.sql(
        source,
        SHOP,
        "SELECT pg_drop_replication_slot('of_another'); ALTER SUBSCRIPTION inbound SET (slot_name = NONE); DROP SUBSCRIPTION inbound");
    servers.assertNothingIsLeft();
    assertThat(servers.sql(target, "postgres", "SELECT to_regrole('app')")).isEqualTo("null");
  }

  @Test
  void changeOfTheSchemaOnEitherSideNeedsANewCopy() {
    servers.start(0);
    servers.asApp(source, "CREATE TEMPORARY TABLE scratch (n serial PRIMARY KEY)");
    for (String harmless :
        List.of(
            "VACUUM FULL orders",
            "REINDEX TABLE CONCURRENTLY orders",
            "ANALYZE orders",
            "TRUNCATE orders RESTART IDENTITY")) {
      servers.asApp(source, harmless);
    }
    servers.asApp(source, "INSERT INTO orders (note) VALUES ('small')");
    assertThat(servers.status().obstacles()).isEmpty();

    // It leaves the definition as it was, and the subscriber hears nothing of it.
    servers.asApp(source, "ALTER TABLE orders ALTER note TYPE text USING upper(note)");
    servers.changeCopy("CREATE INDEX ON orders (note)");

    assertThat(servers.switchOver(3, "--skip-comparison").message())
        .contains(
            "the schema of the source has changed (columns)",
            "the schema of this cluster has changed (indexes)");
    assertThat(servers.start(3).message()).contains("--copy-again");
    servers.start(0, "--copy-again");
    servers.switchOver(0);
    assertThat(servers.sql(target, SHOP, "SELECT note FROM orders")).isEqualTo("SMALL");
  }

  @Test
  void newDatabaseIsAddedByAnotherStart() {
    servers.start(0);
    servers.sql(source, "postgres", "CREATE DATABASE later OWNER app");

    assertThat(servers.switchOver(3).message()).contains("not copied: later");

    assertThat(servers.start(0).steps())
        .filteredOn(step -> step.outcome() == Report.StepOutcome.ALREADY_SO)
        .extracting(Report.StepReport::name)
        .containsExactly("set up the copy of shop");
    assertThat(servers.status().obstacles()).isEmpty();
  }

  @Test
  void chosenDatabaseThatAnInterruptedStartHasNotReachedIsNotForgotten() {
    servers.sql(source, "postgres", "CREATE DATABASE warehouse OWNER app");
    servers.wrapCommands(real ->
        command ->
            command.input().orElse("").contains("; ANALYZE")
                ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
                : real.run(command));
    servers.start(5, SHOP, "warehouse");
    servers.wrapCommands(real -> real);

    assertThat(servers.switchOver(3).message()).contains("not copied: warehouse");

    servers.start(0);
    assertThat(servers.status().obstacles()).isEmpty();
    assertThat(servers.sql(target, "warehouse", "SELECT 1")).isEqualTo("1");
  }

  @Test
  void laterTableInTheDatabasePostgresIsLeftBehindOnlyOnRequest() {
    servers.start(0);
    servers.sql(source, "postgres", "CREATE TABLE misplaced AS SELECT 1 AS n");

    assertThat(servers.switchOver(3).message()).contains("public.misplaced");

    servers.start(0, SHOP);
    assertThat(servers.status().obstacles()).isEmpty();
  }

  @Test
  void indexThatIsReplacedUnderItsNameIsAChangeOfTheSchema() {
    String index = "CREATE UNIQUE INDEX once ON orders (lower(note)) WHERE id > ";
    servers.asApp(source, index + 5000);
    servers.start(0);
    servers.asApp(source, "REINDEX TABLE CONCURRENTLY orders");
    assertThat(servers.status().obstacles()).isEmpty();

    servers.asApp(source, "DROP INDEX once; " + index + 1000);

    assertThat(servers.switchOver(3).message()).contains("has changed (indexes)");
  }

  /** As when somebody gives up without an abort, and moves the database by hand. */
  @Test
  void databaseThatHasTakenThePlaceOfAFailedCopyIsNotDropped() {
    servers.wrapCommands(real ->
        command ->
            command.arguments().get(0).endsWith("pg_restore")
                ? new CommandResult(1, false, "", "connection lost", Duration.ZERO)
                : real.run(command));
    servers.start(5);
    servers.wrapCommands(real -> real);
    createPreciousShop();

    assertThat(servers.start(3).message()).contains("has rows in: public.precious");
    servers.start(3, "--copy-again");

    assertThat(servers.sql(target, SHOP, "TABLE precious")).isEqualTo("7");
  }

  @Test
  void databaseThatHasTakenThePlaceOfAnOfflineTrialIsNotDropped() {
    servers.start(0, "--offline");
    servers.sql(target, "postgres", "DROP DATABASE shop");
    createPreciousShop();

    assertThat(servers.switchOver(3).message()).contains("has rows in: public.precious");

    assertThat(servers.sql(target, SHOP, "TABLE precious")).isEqualTo("7");
    servers.sql(target, "postgres", "DROP DATABASE shop");
    servers.switchOver(0);
  }

  private void createPreciousShop() {
    servers.sql(target, "postgres", "CREATE DATABASE shop");
    servers.sql(target, SHOP, "CREATE TABLE precious AS SELECT 7 AS n");
  }

  @Test
  void sourceThatWouldTakeTheCopyForASynchronousReplicaIsRefused() {
    servers.sql(source, "postgres", "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'");
    servers.sql(source, "postgres", "SELECT pg_reload_conf()");
    servers.oldCluster.awaitSql(source, "SHOW synchronous_standby_names", "ANY 1 (*)");

    assertThat(servers.start(3).message()).contains("* in synchronous_standby_names");
  }

  @Test
  void lostSlotIsNoticedAndOneThatWasMadeAgainLeavesNoSilentGap() {
    servers.start(0);
    String slot = servers.sql(source, SHOP, "SELECT slot_name FROM pg_replication_slots");
    servers.changeCopy("ALTER SUBSCRIPTION " + slot + " DISABLE");
    servers.oldCluster.awaitSql(source, "SELECT active FROM pg_replication_slots", "f");
    servers.sql(source, SHOP, "SELECT pg_drop_replication_slot('" + slot + "')");
    servers.asApp(source, "INSERT INTO orders (note) VALUES ('in the gap')");
    assertThat(servers.switchOver(3).message()).contains("has lost the slot");

    servers.sql(
        source, SHOP, "SELECT pg_create_logical_replication_slot('" + slot + "', 'pgoutput')");
    servers.start(0);

    assertThat(servers.switchOver(3).message()).contains("different rows in public.orders");
    assertThat(servers.switchOver(3, "--skip-comparison").message()).contains("different rows");
    servers.start(0, "--copy-again");
    servers.switchOver(0);
    assertThat(servers.sql(target, SHOP, COUNT)).isEqualTo("1001");
  }

  @Test
  void slotWhoseLogWasRemovedCountsAsLost() {
    servers.start(0);
    servers.changeCopy(
        "ALTER SUBSCRIPTION "
            + servers.sql(source, SHOP, "SELECT slot_name FROM pg_replication_slots")
            + " DISABLE");
    servers.oldCluster.awaitSql(source, "SELECT active FROM pg_replication_slots", "f");
    servers.sql(source, SHOP, "ALTER SYSTEM SET max_slot_wal_keep_size = 0");
    servers.sql(source, SHOP, "ALTER SYSTEM SET wal_keep_size = 0");
    servers.sql(source, SHOP, "SELECT pg_reload_conf()");
    for (int round = 0; round < 3; round++) {
      servers.sql(
          source, SHOP, "INSERT INTO orders DEFAULT VALUES; SELECT pg_switch_wal(); CHECKPOINT");
    }

    assertThat(servers.switchOver(3, "--skip-comparison").message()).contains("has lost the slot");

    servers.start(0, "--copy-again");
    assertThat(servers.sql(target, SHOP, COUNT)).isEqualTo("1003");
  }

  /** The database's settings are copied, so they hold on both sides. */
  @Test
  void timeoutsForApplicationsDoNotBreakTheSwitch() {
    servers.asApp(source, "CREATE MATERIALIZED VIEW slow AS SELECT pg_sleep(0.3)::text");
    servers.sql(
        source,
        "postgres",
        "ALTER DATABASE shop SET statement_timeout = 100; ALTER ROLE master SET statement_timeout = 0");
    servers.start(0);

    servers.switchOver(0);

    servers.sql(target, "postgres", "ALTER DATABASE shop RESET statement_timeout");
    assertThat(servers.sql(target, SHOP, "SELECT count(*) FROM slow")).isEqualTo("1");
  }

  /** The writer changes row 1 all the time. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM orders WHERE id = 1",
        "UPDATE orders SET note = NULL WHERE id = 500",
        "INSERT INTO orders VALUES (-1)"
      })
  void oneWrongRowIsFoundWhileWritesGoOn(String damage) {
    try (MigrationServers.Writer writer = servers.writer()) {
      servers.start(0);
      servers.setPasswordOfApp();
      servers.changeCopy(damage);

      assertThat(servers.switchOver(3).message()).contains("different rows in public.orders");

      assertThat(writer.failures()).isZero();
    }
  }

  @Test
  void newPrimaryOfThisClusterCopiesAgain() throws IOException {
    Node replica = servers.newCluster.node(22, servers::targetSettings);
    servers.start(0);
    servers.newCluster.init(replica).orThrow();
    servers.run(replica, "start", servers.startOptions(), 3);
    servers.newCluster.stop(replica, "fast");
    servers.asApp(source, "INSERT INTO orders (note) VALUES ('not on the replica')");
    servers.start(0);
    servers.newCluster.stop(target, "immediate");
    servers.newCluster.start(replica);
    servers.newCluster.sql(replica, "SELECT pg_promote()");
    MigrateSwitchOptions unchecked =
        MigrationServers.switchOptions(
            Duration.ofMinutes(1), Optional.empty(), "--skip-comparison");

    // These members have no password with which they could pass that of the source on.
    String passwords = ".ec2cluster-source-pgpass";
    Files.copy(
        Path.of(target.data() + passwords),
        Path.of(replica.data() + passwords),
        StandardCopyOption.COPY_ATTRIBUTES);

    assertThat(servers.run(replica, "switch", unchecked, 3).message())
        .contains("this cluster has changed its primary");

    servers.run(replica, "start", servers.startOptions("--copy-again"), 0);
    servers.run(replica, "switch", unchecked, 0);
    assertThat(servers.sql(replica, SHOP, COUNT)).isEqualTo("1001");
  }

  /** The slot survives here, as it seems to where a failover tool creates it again. */
  @Test
  void newTimelineOfTheSourceIsNoticedEvenIfTheSlotIsThere() throws IOException {
    servers.start(0);
    servers.oldCluster.stop(source, "fast");
    Files.createFile(source.data().resolve("standby.signal"));
    servers.oldCluster.start(source);
    assertThat(servers.status().obstacles()).isNotEmpty();
    servers.oldCluster.sql(source, "SELECT pg_promote()");

    assertThat(servers.switchOver(3, "--skip-comparison").message())
        .contains("the source has changed its primary");
  }

  @Test
  void sourceGoesOnAsBeforeWhenTheLastRowsAreLate() throws SQLException {
    servers.sql(source, "postgres", "ALTER DATABASE shop CONNECTION LIMIT 40");
    servers.start(0);
    servers.setPasswordOfApp();
    try (MigrationServers.Writer writer = servers.writer();
        Connection blocker = servers.connect(target, SHOP, TestCluster.serverUser())) {
      atPause(() -> MigrationServers.value(blocker, "BEGIN; LOCK orders; SELECT pg_sleep(0.2)"));

      Report late = servers.run(target, "switch", withClients(Duration.ofSeconds(3)), 4);

      assertThat(late.notes()).contains("the source takes writes as before");
      MigrationServers.value(blocker, "ROLLBACK");
      writer.assertAllOn(source);
    }
    assertThat(servers.asApp(source, "SELECT datconnlimit FROM pg_database WHERE datname = 'shop'"))
        .isEqualTo("40");
    assertThat(servers.status().state()).isEqualTo(MigrationStatus.State.STARTED);
    servers.switchOver(0);
  }

  @Test
  void sourceGoesOnWhenThisClusterDiesBehindTheFence() {
    servers.start(0);
    servers.wrapCommands(real ->
        command -> {
          if (command.input().orElse("").contains("setval(")) {
            servers.newCluster.stop(target, "immediate");
          }
          return real.run(command);
        });

    Report failed = servers.switchOver(5);

    assertThat(failed.message()).doesNotContain("NOT taken back");
    assertThat(failed.notes()).anyMatch(note -> note.endsWith("to clean up"));
    servers.asApp(source, "DELETE FROM orders WHERE id = 1");
    servers.wrapCommands(real -> real);
    servers.newCluster.start(target);
    assertThat(servers.status().state()).isEqualTo(MigrationStatus.State.SWITCHING);
    servers.end("abort", 0);
    servers.assertNothingIsLeft();
  }

  @Test
  void sourceThatDiesBehindTheFenceIsReportedAsClosed() {
    servers.start(0);
    servers.wrapCommands(real ->
        command -> {
          if (command.input().orElse("").contains("setval(")) {
            servers.oldCluster.stop(source, "immediate");
          }
          return real.run(command);
        });

    assertThat(servers.switchOver(5).notes())
        .anyMatch(note -> note.startsWith("the source may still be closed"));

    servers.wrapCommands(real -> real);
    servers.oldCluster.start(source);
    servers.end("abort", 0);
    servers.asApp(source, "DELETE FROM orders WHERE id = 1");
  }

  @Test
  void sourceStaysClosedWhenOnlyTheAnswerToTheDecisionIsLost() {
    servers.start(0);
    AtomicBoolean lost = new AtomicBoolean();
    servers.wrapCommands(real ->
        command -> {
          CommandResult result = real.run(command);
          return command.input().orElse("").contains("E'OPENING'") && !lost.getAndSet(true)
              ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
              : result;
        });

    assertThat(servers.switchOver(5).message()).contains("NOT taken back");

    assertThatThrownBy(() -> servers.asApp(source, COUNT))
        .hasMessageContaining("not currently accepting");
    servers.switchOver(0);
    servers.sql(target, SHOP, "DELETE FROM orders");
    assertThatThrownBy(() -> servers.asApp(source, COUNT))
        .hasMessageContaining("not currently accepting");
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
  }

  @Test
  void sourceThatWasReopenedAfterTheDecisionIsNotGivenUpInSilence() {
    servers.start(0, "--offline");
    servers.wrapCommands(real ->
        command -> {
          CommandResult result = real.run(command);
          return command.input().orElse("").contains("E'OPENING'")
              ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
              : result;
        });
    servers.switchOver(5);
    servers.wrapCommands(real -> real);
    servers.sql(
        source,
        "postgres",
        "ALTER DATABASE shop ALLOW_CONNECTIONS true; ALTER DATABASE shop RESET default_transaction_read_only");
    servers.asApp(source, "INSERT INTO orders (note) VALUES ('after the decision')");

    assertThat(servers.switchOver(3).message()).contains("takes writes again");

    assertThat(servers.sql(target, SHOP, "SHOW transaction_read_only")).isEqualTo("on");
    servers.sql(source, "postgres", "ALTER DATABASE shop SET default_transaction_read_only = on");
    servers.switchOver(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sourceThatTakesWritesAgainStopsTheFinishUntilItIsForcedOrGone(boolean forced) {
    servers.start(0);
    servers.switchOver(0);
    assertThat(servers.status().obstacles()).isEmpty();
    servers.sql(
        source,
        "postgres",
        "ALTER DATABASE shop ALLOW_CONNECTIONS true; ALTER DATABASE shop RESET default_transaction_read_only");

    assertThat(servers.status().obstacles()).anyMatch(one -> one.contains("takes writes again"));
    assertThat(servers.end("finish", 3).message()).contains("takes writes again", "--force");

    if (!forced) {
      servers.oldCluster.stop(source, "immediate");
      assertThat(servers.status().obstacles()).isEmpty();
    }
    assertThat(
            servers
                .run(target, "finish", new MigrateEndOptions(Optional.empty(), forced), 0)
                .notes())
        .anyMatch(note -> note.contains(forced ? "takes writes again" : "could not check"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "CREATE TABLE sudden AS SELECT 1 AS n; new tables",
        "SELECT lo_create(0); large objects"
      })
  void changeInTheLastMomentCallsTheSwitchOff(String change, String words) {
    servers.start(0);
    atPause(() -> servers.asApp(source, change));

    assertThat(servers.run(target, "switch", withClients(Duration.ofMinutes(1)), 3).message())
        .contains(words);

    servers.asApp(source, "DELETE FROM orders");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "SELECT lo_put(4711, 0, 'new'); large objects have changed",
        "CREATE TABLE sudden (); the schema of the source has changed"
      })
  void writeThatNoLockStopsCallsAnOfflineSwitchOff(String change, String words) {
    servers.asApp(source, "SELECT lo_from_bytea(4711, 'old')");
    servers.start(0, "--offline");
    afterFirstDump(() -> {
      assertThat(servers.asApp(source, COUNT)).isEqualTo("1000");
      assertThatThrownBy(() ->
              servers.asApp(
                  source, "BEGIN READ WRITE; SET lock_timeout = 100; DELETE FROM orders; COMMIT"))
          .hasMessageContaining("lock timeout");
      servers.asApp(source, "BEGIN READ WRITE; " + change + "; COMMIT");
    });

    assertThat(servers.switchOver(3).message()).contains(words);

    servers.asApp(source, "DELETE FROM orders");
  }

  @Test
  void clientsThatCouldNotFollowOrBeKeptOutAreObstacles() throws SQLException {
    servers.start(0);
    try (Connection app = servers.connect(source, SHOP, "app");
        Connection superuser = servers.connect(source, SHOP, TestCluster.serverUser())) {
      assertThat(servers.switchOver(3).message())
          .contains("no password in this cluster: app", "superusers are connected");

      assertThat(app.isValid(10) && superuser.isValid(10)).isTrue();
    }
  }

  @Test
  void copyThatKeepsFailingIsStoppedWithItsError() {
    servers.asApp(
        source,
        """
        CREATE FUNCTION inner_check() RETURNS boolean LANGUAGE sql AS 'SELECT true';
        CREATE FUNCTION outer_check(bigint) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN inner_check(); END';
        ALTER TABLE orders ADD CHECK (outer_check(id))
        """);

    assertThat(servers.start(5).message()).contains("fails again and again", "inner_check");

    assertThat(servers.switchOver(3).message()).doesNotContain("different rows");
    servers.end("abort", 0);
    servers.assertNothingIsLeft();
  }

  @Test
  void silentSourceIsNeverTakenForAClearOne() {
    servers.start(0);
    servers.oldCluster.stop(source, "immediate");

    assertThat(servers.status().obstacles()).anyMatch(one -> one.startsWith("could not check"));
    servers.switchOver(3);
    assertThat(servers.end("abort", 5).message()).contains("--force");
    Report forced = servers.run(target, "abort", new MigrateEndOptions(Optional.empty(), true), 0);

    assertThat(forced.notes()).anyMatch(note -> note.contains("DROP PUBLICATION"));
    assertThat(servers.sql(target, SHOP, COUNT)).isEqualTo("1000");
  }

  @Test
  void wayBackThatIsBlockedIsFoundBeforeAnyWriteStops() {
    servers.useSuperuser();
    servers.start(0, "--reverse");
    servers.sql(target, "postgres", "ALTER ROLE ec2cluster_migration NOLOGIN");
    try (MigrationServers.Writer writer = servers.writer()) {
      assertThat(servers.switchOver(5).message()).contains("postgres.hba needs a line");

      assertThat(writer.failures()).isZero();
    }
    servers.end("abort", 0);
    servers.assertNothingIsLeft();
  }

  @Test
  void changeOfTheSchemaAfterTheSwitchEndsTheWayBack() {
    servers.useSuperuser();
    servers.start(0, "--reverse");
    servers.switchOver(0);
    servers.asApp(target, "ALTER TABLE orders ADD more int; UPDATE orders SET more = 1");

    assertThat(servers.switchOver(3, "--back").message()).contains("no way back any more");

    servers.start(3, "--reverse", "--copy-again");
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
    assertThat(servers.asApp(target, "SELECT sum(more) FROM orders")).isEqualTo("1000");
  }

  /** As when the source's name has been pointed at the new cluster. */
  @Test
  void anotherServerAtTheSourcesAddressIsLeftAlone() {
    servers.useSuperuser();
    servers.start(0, "--reverse");
    servers.switchOver(0);
    servers.newCluster.sql(
        target,
        "UPDATE ec2cluster_migration.record SET fields = fields || '{\"source.url\": \"postgresql://master@%s:%d\"}' WHERE fields IS NOT NULL"
            .formatted(target.address(), servers.newCluster.port()));

    assertThat(servers.end("finish", 5).message()).contains("another server answers there");

    servers.asApp(target, "DELETE FROM orders");
  }

  /**
   * Leaves the switch recorded and the clients let in, and the source closed and not cleaned up.
   */
  private void interruptCleanUp() {
    servers.start(0);
    servers.wrapCommands(real ->
        command ->
            command.input().orElse("").contains(" DISABLE")
                ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
                : real.run(command));
    servers.switchOver(5);
    servers.wrapCommands(real -> real);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clientThatSlipsIntoTheOldDatabaseDuringARepeatedCleanUpIsKeptOutOrReported(boolean superuser)
      throws Exception {
    if (superuser) {
      servers.useSuperuser();
    }
    interruptCleanUp();
    // Prolongs the moment.
    servers.sql(source, "postgres", "ALTER SYSTEM SET pre_auth_delay = 1");
    servers.sql(source, "postgres", "SELECT pg_reload_conf()");
    AtomicBoolean ended = new AtomicBoolean();
    AtomicBoolean written = new AtomicBoolean();
    List<Thread> clients = new ArrayList<>();
    for (int number = 0; number < 8; number++) {
      clients.add(new Thread(() -> insist(ended, written)));
      clients.get(number).start();
      Thread.sleep(125);
    }

    Report repeated;
    try {
      repeated = servers.switchOver(superuser ? 0 : 3);
    } finally {
      ended.set(true);
      for (Thread client : clients) {
        client.join();
      }
    }

    assertThat(written.get()).isEqualTo(!superuser);
    assertThat(repeated.message().contains("after the switch in: public.orders"))
        .isEqualTo(!superuser);
    servers.sql(source, "postgres", "ALTER SYSTEM RESET pre_auth_delay");
    servers.sql(source, "postgres", "SELECT pg_reload_conf()");
    servers.end("finish", superuser ? 0 : 3);
    servers.run(target, "finish", new MigrateEndOptions(Optional.empty(), true), 0);
    servers.assertNothingIsLeft();
    assertThat(servers.asApp(source, "SELECT 1")).isEqualTo("1");
  }

  private void insist(AtomicBoolean ended, AtomicBoolean written) {
    while (!ended.get()) {
      try (Connection client = servers.connect(source, SHOP, "app")) {
        MigrationServers.value(
            client, "BEGIN READ WRITE; INSERT INTO orders DEFAULT VALUES; COMMIT");
        written.set(true);
      } catch (SQLException keptOut) {
        // It tries again.
      }
    }
  }

  @Test
  void oldDatabaseThatIsCleanIsNotOpenedAgain() {
    servers.start(0);
    servers.wrapCommands(real ->
        command ->
            command.input().orElse("").contains("E'STEADY'")
                    && command.input().orElse("").contains("E'switched'")
                ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
                : real.run(command));
    servers.switchOver(5);
    servers.wrapCommands(real -> real);
    String version = "SELECT xmin FROM pg_database WHERE datname = 'shop'";
    String before = servers.sql(source, "postgres", version);

    servers.end("finish", 0);

    assertThat(servers.sql(source, "postgres", version)).isEqualTo(before);
    servers.assertNothingIsLeft();
  }

  @Test
  void rowsInAnUnmarkedTableOfAnExtensionAreAnObstacleUnlessThisClusterHasThem() {
    String table =
        "CREATE TABLE rules AS SELECT 1 AS n; GRANT SELECT ON rules TO app; ALTER EXTENSION citext ADD TABLE rules";
    String words = "rows that are not moved: public.rules";
    servers.sql(source, SHOP, "CREATE EXTENSION citext; " + table);
    assertThat(servers.start(0, "--offline").notes()).anyMatch(note -> note.contains(words));

    // As the extension's script would.
    servers.changeCopy(table);
    assertThat(servers.status().obstacles()).isEmpty();
    servers.sql(source, SHOP, "UPDATE rules SET n = 2");

    assertThat(servers.switchOver(3).message()).contains(words, "--accept extension-rows:shop");
  }

  @ParameterizedTest
  @ValueSource(strings = {"scram-sha-256", "md5"})
  void declaredUserWithAnotherPasswordThanOnTheSourceIsAnObstacle(String encryption) {
    PostgresSettings.User app =
        new PostgresSettings.User(
            Optional.empty(),
            Optional.of(servers.newCluster.store("app", "generated")),
            false,
            false,
            List.of());
    Node declaring =
        servers.newCluster.again(
            target, settings -> servers.targetSettings(settings).users(Map.of("app", app)));
    servers.sql(target, "postgres", "CREATE ROLE app LOGIN PASSWORD 'generated'");
    servers.sql(
        source,
        "postgres",
        "SET password_encryption = '" + encryption + "'; ALTER ROLE app PASSWORD 'in use'");
    assertThat(servers.run(declaring, "start", servers.startOptions(), 0).notes())
        .anyMatch(note -> note.contains("could not be compared with the source's: app"));
    assertThat(servers.status(declaring).obstacles()).isEmpty();

    servers.useSuperuser();

    assertThat(servers.status(declaring).obstacles())
        .singleElement()
        .asString()
        .contains("another password in this cluster: app");
    servers.newCluster.store("app", "in use");
    assertThat(servers.status(declaring).obstacles()).isEmpty();

    servers.run(
        declaring,
        "switch",
        MigrationServers.switchOptions(Duration.ofMinutes(2), Optional.empty()),
        0);
    String verifier = "SELECT rolpassword FROM pg_authid WHERE rolname = 'app'";
    assertThat(
            servers
                .sql(target, "postgres", verifier)
                .equals(servers.sql(source, "postgres", verifier)))
        .as("a SCRAM secret is taken over, and no weaker one")
        .isEqualTo(!encryption.equals("md5"));
  }

  @Test
  void wayBackThatNoLineAdmitsIsRefusedAtTheStart() throws IOException {
    servers.useSuperuser();
    Files.writeString(
        target.data().resolve("pg_hba.conf"),
        """
        local all all peer
        host all app 127.0.0.0/8 scram-sha-256
        host replication,other all 127.0.0.0/8 scram-sha-256
        host all all 0.0.0.0/0 reject
        """);

    assertThat(servers.start(3, "--reverse").message()).contains("host all ec2cluster_migration");
  }

  @Test
  void noRoleBecomesAMemberOfOneThatCanGrantItselfAccessToTheNode() {
    servers.sql(source, "postgres", "CREATE ROLE staff; GRANT staff TO app");
    servers.sql(target, "postgres", "CREATE ROLE staff CREATEROLE");

    servers.start(0, "--offline");

    assertThat(servers.sql(target, "postgres", "SELECT pg_has_role('app', 'staff', 'MEMBER')"))
        .isEqualTo(
            servers.sql(
                target, "postgres", "SELECT current_setting('server_version_num')::int >= 160000"));
  }

  @Test
  void twoMigrationsFromOneSourceSpareEachOthersSessions() {
    servers.sql(source, "postgres", "CREATE DATABASE other OWNER app");
    try (TestCluster third = new TestCluster()) {
      Node second = third.node(31, servers::targetSettings);
      third.init(second).orThrow();
      afterFirstDump(() -> third.run(second, "migrate start", servers.startOptions("other"), 0));

      servers.start(0, SHOP);
    }
  }

  /** pg_restore runs several times for each dump. */
  private void afterFirstDump(Runnable work) {
    AtomicBoolean done = new AtomicBoolean();
    servers.wrapCommands(real ->
        command -> {
          if (command.arguments().get(0).endsWith("pg_restore") && !done.getAndSet(true)) {
            work.run();
          }
          return real.run(command);
        });
  }

  /** Work of a test. */
  private interface Disturbance {
    String run() throws SQLException;
  }

  private void atPause(Disturbance disturbance) {
    servers.wrapCommands(real ->
        command -> {
          if (command.arguments().contains("pause")) {
            try {
              disturbance.run();
            } catch (SQLException failure) {
              throw new AssertionError(failure);
            }
          }
          return real.run(command);
        });
  }

  private static MigrateSwitchOptions withClients(Duration deadline) {
    return MigrationServers.switchOptions(
        deadline, Optional.of(Path.of("/bin/true")), "--skip-comparison");
  }
}
