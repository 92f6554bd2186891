package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.Synchronous;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.StatusOptions;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.testing.standin.PackagedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which settings a server gets when its configuration has changed, and what is said about them. */
@Tag("ci")
@Timeout(600)
class ChangedSettingsIT {
  private static final String LOCKS_OUT = "session_preload_libraries";
  private static final String CANNOT_START = "shared_preload_libraries";

  private final TestCluster cluster = new TestCluster();
  private final Node first = cluster.node(11);
  private final Node second = cluster.node(12);
  private Synchronous synchronous = Synchronous.defaults();

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void aReplicaRefusesWhatWouldFailOnlyOnThePrimary() {
    Node primary = with(first, "wal_level", "logical");
    Node replica = with(second, "wal_level", "logical");
    init(primary, 0);
    init(replica, 0);
    cluster.sql(first, "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')");

    for (Node node : List.of(second, first)) {
      assertThat(reload(node, 2).message()).contains("wal_level", "i-11 has the logical slots cdc");
    }
    cluster.sql(first, "SELECT pg_drop_replication_slot('cdc')");
    for (Node node : List.of(second, first)) {
      assertThat(reload(with(node, "max_wal_senders", "2"), 2).message())
          .contains("max_wal_senders: found 2, expected at least 3");
      assertThat(reload(with(node, "max_replication_slots", "1"), 2).message())
          .contains("max_replication_slots: found 1, expected at least 2");
      reload(with(node, "max_wal_senders", "3", "max_replication_slots", "2"), 0);
    }

    assertThat(reload(with(second, "wal_sender_timeout", "60"), 2).message()).contains("as in 60s");
    reload(with(second, "wal_sender_timeout", "60s", "wal_receiver_timeout", "0"), 0);

    Node misspelt =
        cluster.node(
            12,
            settings ->
                settings.databases(
                    Map.of("shop", new PostgresSettings.Database(Optional.of("shpo"), List.of()))));
    assertThat(reload(misspelt, 2).message()).contains("databases.shop.owner: found 'shpo'");
  }

  @Test
  void onlyALaterLineOverridesASetting() {
    init(first, 0);
    // initdb has written its own value into postgresql.conf.
    Node edited = with(first, "timezone", "Pacific/Nauru");
    assertThat(maintenance(edited).overridden()).isEmpty();

    reload(edited, 0);
    cluster.sql(first, "ALTER SYSTEM SET timezone = 'UTC'");

    assertThat(maintenance(edited).overridden()).containsExactly("timezone");
  }

  @Test
  void emergenciesUseTheSettingsThatLastWorked() {
    init(first, 0);
    init(second, 0);
    reload(with(second, "work_mem", "7MB", "shared_buffers", "24MB"), 0);
    Node edited = with(second, "work_mem", "9MB", LOCKS_OUT, "missing");
    reload(with(first, CANNOT_START, "missing"), 0);

    cluster.stop(first, "immediate");
    assertThat(init(with(first, CANNOT_START, "missing"), 0).notes())
        .anyMatch(note -> note.contains("last worked"));
    cluster.stop(first, "immediate");
    assertThat(
            cluster
                .run(cluster.engine(edited).promote(TestCluster.promoted(edited, List.of())))
                .outcome())
        .isEqualTo(Outcome.DONE);

    assertThat(cluster.sql(second, "SHOW work_mem")).isEqualTo("7MB");
    assertThat(Interruptible.ask(maintenance(edited)::unapplied)).contains("work_mem", LOCKS_OUT);
  }

  @Test
  void aCrashedReplicaAndAFreshCopyKeepTheirOwnSettingsAndLines() {
    init(first, 0);
    init(with(second, "work_mem", "7MB"), 0);
    Node edited =
        cluster.again(
            second,
            settings ->
                settings
                    .settings(Map.of(LOCKS_OUT, "missing"))
                    .hba(List.of("host all all all reject")));
    reload(with(second, "work_mem", "7MB", CANNOT_START, "missing"), 0);

    cluster.stop(second, "immediate");
    assertThat(
            cluster
                .run(
                    cluster
                        .engine(edited)
                        .start(Role.REPLICA, TestCluster.replicaOf(first, Optional.empty())))
                .outcome())
        .isEqualTo(Outcome.DONE);
    cluster.stop(second, "fast");
    run(edited, "rejoin", new RejoinOptions(true, true), 0);

    assertThat(cluster.sql(second, "SHOW work_mem")).isEqualTo("7MB");
    assertThat(second.data().resolve("pg_hba.conf")).content().doesNotContain("all all all reject");
    assertThat(Interruptible.ask(maintenance(edited)::unapplied)).contains("hba");
  }

  @Test
  void commandsTakeBackWhatFailsAndABootTriesNothing() throws IOException {
    init(first, 0);

    assertThat(reload(with(first, LOCKS_OUT, "missing"), 2).message())
        .contains("lets no session in");
    reload(with(first, LOCKS_OUT, "auto_explain, plpgsql"), 0);
    reload(with(first, "default_transaction_read_only", "on"), 5);
    assertThat(init(with(first, LOCKS_OUT, "missing"), 5).message())
        .contains("its earlier " + LOCKS_OUT);
    cluster.awaitSql(first, "SHOW default_transaction_read_only", "off");
    cluster.stop(first, "fast");
    init(with(first, CANNOT_START, "missing"), 5);
    assertThat(cluster.sql(first, "SHOW " + CANNOT_START)).isEmpty();
    cluster.stop(first, "fast");
    init(with(first, LOCKS_OUT, "missing", "shared_buffers", "24MB"), 5);
    assertThat(cluster.sql(first, "SHOW shared_buffers")).isEqualTo("16MB");

    Files.writeString(note(), Files.readString(note()).replaceFirst("boot .*", "boot earlier"));
    init(with(first, "work_mem", "7MB"), 0);
    assertThat(cluster.sql(first, "SHOW work_mem")).isEqualTo("4MB");
    init(with(first, "work_mem", "7MB"), 0);
    assertThat(cluster.sql(first, "SHOW work_mem")).isEqualTo("7MB");
  }

  @Test
  void aRestartByHandCountsAndSettingsThatWorkNoMoreGiveWay() throws IOException {
    init(first, 0);
    Node larger = with(first, "shared_buffers", "24MB");
    reload(larger, 0);
    cluster.stop(first, "fast");
    cluster.start(first);
    cluster.stop(first, "immediate");
    init(larger, 0);
    assertThat(cluster.sql(first, "SHOW shared_buffers")).isEqualTo("24MB");

    Path sockets = cluster.ownedFolder("sockets");
    cluster.stop(first, "fast");
    init(cluster.again(first, settings -> settings.socketDirectory(sockets)), 0);
    cluster.stop(first, "immediate");
    OwnedFiles.deleteTree(sockets);
    assertThat(init(first, 0).notes()).anyMatch(note -> note.contains("the configuration did"));
  }

  @Test
  void aReadOnlyDefaultWithAnExemptRoleOutlastsACrashAndAPromotion() {
    String setting = "default_transaction_read_only";
    init(first, 0);
    init(second, 0);
    cluster.sql(first, "CREATE ROLE app; ALTER ROLE app SET " + setting + " = off");
    Node primary = with(first, setting, "on");
    Node replica = with(second, setting, "on");
    reload(primary, 0);
    reload(replica, 0);

    cluster.stop(first, "immediate");
    init(primary, 0);
    assertThat(cluster.sql(first, "SHOW " + setting)).isEqualTo("on");
    cluster.stop(first, "fast");
    assertThat(
            cluster
                .run(cluster.engine(replica).promote(TestCluster.promoted(replica, List.of())))
                .outcome())
        .isEqualTo(Outcome.DONE);
    assertThat(cluster.sql(second, "SHOW " + setting)).isEqualTo("on");
  }

  @Test
  void aHandoverThatIsTakenBackHasTriedNothing() {
    init(first, 0);
    Node edited = with(first, LOCKS_OUT, "missing");
    EngineNode engine = cluster.engine(edited);
    assertThat(engine.demote(TestCluster.replicaOf(second, Optional.empty()))).isNotEmpty();
    assertThat(cluster.run(engine.verify(Role.PRIMARY, TestCluster.founder(first))).outcome())
        .isEqualTo(Outcome.DONE);

    cluster.stop(first, "immediate");
    init(edited, 0);

    assertThat(cluster.sql(first, "SHOW " + LOCKS_OUT)).isEmpty();
    assertThat(note()).content().doesNotContain(LOCKS_OUT);
  }

  @Test
  void withoutANoteAPromotionKeepsWhatIsWritten() throws IOException {
    init(first, 0);
    init(with(second, "work_mem", "7MB"), 0);
    Files.delete(cluster.folder().resolve("i-12-state/maindb-i-12.settings"));
    Node edited = with(second, LOCKS_OUT, "missing");
    cluster.stop(first, "immediate");

    assertThat(
            cluster
                .run(cluster.engine(edited).promote(TestCluster.promoted(edited, List.of())))
                .outcome())
        .isEqualTo(Outcome.DONE);

    assertThat(cluster.sql(second, "SHOW work_mem")).isEqualTo("7MB");
  }

  @Test
  void whatVoidsSynchronousIsNamedAndSynchronousCanBeTakenBack() {
    synchronous = Synchronous.of(1, true);
    Node sound = with(first, "fsync", "on", "synchronous_standby_names", "");
    init(sound, 0);
    assertThat(status(sound)).containsOnlyOnce("notice").contains("[replica-unused]");

    cluster.sql(first, "ALTER SYSTEM SET synchronous_commit = remote_write");
    cluster.sql(first, "ALTER SYSTEM SET full_page_writes = off");
    cluster.sql(
        first,
        "SET synchronous_commit = local; CREATE ROLE \"A b\"; ALTER ROLE \"A b\" SET \"Synchronous_Commit\" = 'No'; ALTER DATABASE template1 SET synchronous_commit = local; ALTER ROLE ALL SET synchronous_commit = true");
    cluster.sql(first, "ALTER SYSTEM SET synchronous_standby_names = '*'");
    cluster.sql(first, "SELECT pg_reload_conf()");
    cluster.awaitSql(first, "SHOW synchronous_standby_names", "*");
    assertThat(status(sound))
        .contains(
            "on i-11, synchronous_commit is remote_write",
            "full_page_writes is off",
            "ALTER ROLE \"A b\" RESET",
            "ALTER DATABASE template1 RESET",
            "synchronous_standby_names is '*'")
        .doesNotContain("ROLE ALL");

    reload(sound, 0);
    assertThat(cluster.sql(first, "SHOW synchronous_standby_names")).contains("no-replica");
    synchronous = Synchronous.of(1, false);
    reload(first, 0);
    assertThat(cluster.sql(first, "SHOW synchronous_standby_names")).isEmpty();
    synchronous = Synchronous.of(1, true);
    reload(first, 0);
    synchronous = Synchronous.defaults();
    assertThat(status(first)).contains("than its file has: synchronous");
    reload(first, 0);
    assertThat(cluster.sql(first, "SHOW synchronous_standby_names")).isEmpty();
  }

  @Test
  void anArchiveThatIsTurnedOffIsNamedUntilTheRestart() {
    Node archiving = with(first, "archive_mode", "on", "archive_command", "true");
    init(archiving, 0);
    assertThat(status(archiving)).doesNotContain("WAL piles up");

    reload(first, 0);
    assertThat(status(first)).contains("WAL piles up");

    cluster.stop(first, "fast");
    init(first, 0);
    assertThat(status(first)).doesNotContain("WAL piles up");
  }

  private Path note() {
    return cluster.folder().resolve("i-11-state/maindb-i-11.settings");
  }

  private Node with(Node node, String... namesAndValues) {
    Map<String, String> values = new LinkedHashMap<>(node.settings().settings());
    for (int index = 0; index < namesAndValues.length; index += 2) {
      values.put(namesAndValues[index], namesAndValues[index + 1]);
    }
    return cluster.again(node, settings -> settings.settings(values));
  }

  private Maintenance maintenance(Node node) {
    return cluster.engine(node).maintenance().orElseThrow();
  }

  private Report init(Node node, int exitCode) {
    return run(node, "init", InitOptions.defaults(), exitCode);
  }

  private Report reload(Node node, int exitCode) {
    return run(node, "reload", new NoSettings(), exitCode);
  }

  private Report run(Node node, String operation, Record options, int exitCode) {
    try (Ec2Cluster facade = facade(node)) {
      Report report = facade.run(PostgresEngine.ID, operation, options, false);
      assertThat(report.outcome().exitCode()).as(report.message()).isEqualTo(exitCode);
      return report;
    }
  }

  private String status(Node node) {
    try (Ec2Cluster facade = facade(node)) {
      return facade.ask(PostgresEngine.ID, "status", StatusOptions.once()).text();
    }
  }

  private Ec2Cluster facade(Node node) {
    return Ec2Cluster.builder()
        .catalog(EngineCatalog.of(new PostgresEngine(PackagedServer.machine())))
        .settings(
            ClusterSettings.builder("maindb")
                .local(cluster.folder().resolve("cloud"))
                .stateDir(cluster.folder().resolve(node.id() + "-state"))
                .zone("example.com")
                .primaryName("primary.maindb.example.com")
                .replicaName("replica.maindb.example.com")
                .synchronous(synchronous.replicas().orElse(0), synchronous.strict())
                .build())
        .engineSettings(PostgresEngine.ID, node.settings())
        .metadata(() ->
            InstanceMetadata.of(Map.of("instance-id", node.id(), "local-ipv4", node.address())))
        .program(List.of("ec2cluster"))
        .build();
  }
}
