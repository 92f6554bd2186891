package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.MigrationServers.SHOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Rejoining;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Migrations between servers that have physical replicas. */
@Tag("ci")
class MigrationReplicasIT {
  private static final Duration SHORT = Duration.ofSeconds(8);

  private final MigrationServers servers = new MigrationServers();
  private final Node source = servers.source;
  private final Node target = servers.target;
  private final Node ofSource = servers.oldCluster.node(12, servers::sourceSettings);
  private final Node ofTarget = servers.newCluster.node(22, servers::targetSettings);
  private Optional<Long> frozen = Optional.empty();

  @BeforeEach
  void startServers() {
    servers.create();
  }

  @AfterEach
  void stopServers() {
    thaw();
    servers.close();
  }

  @ParameterizedTest
  @CsvSource({"true, shop", "false, shop", "false, --offline"})
  void switchIsCalledOffIfAReplicaFallsSilentBehindTheFence(boolean old, String flag) {
    Node replica = old ? ofSource : ofTarget;
    servers.sql(source, "postgres", "GRANT pg_monitor TO master");
    (old ? servers.oldCluster : servers.newCluster).init(replica).orThrow();
    servers.start(0, flag);
    freezeAt(command -> command.arguments().contains("pause"), replica);

    Report late = switchWithin(SHORT, 4);

    assertThat(late.notes()).anyMatch(note -> note.contains("not caught up: " + replica.id()));
    servers.asApp(source, "DELETE FROM orders WHERE id = 1");
    thaw();
    assertThat(servers.switchOver(0).notes()).noneMatch(note -> note.contains("caught up"));
  }

  @Test
  void replicaThatIsBehindStopsNoWrite() {
    servers.newCluster.init(ofTarget).orThrow();
    servers.start(0);
    servers.setPasswordOfApp();
    freeze(ofTarget);
    try (MigrationServers.Writer writer = servers.writer()) {
      assertThat(switchWithin(Duration.ofSeconds(3), 4).message())
          .contains("replicas of this cluster have not caught up");

      assertThat(writer.failures()).isZero();
    }
  }

  @Test
  void replicaThatMissesTheDecisionKeepsNoClientOut() {
    servers.newCluster.init(ofTarget).orThrow();
    servers.start(0);
    freezeAt(command -> command.input().orElse("").contains("E'OPENING'"), ofTarget);

    assertThat(servers.switchOver(0).notes())
        .anyMatch(note -> note.contains(ofTarget.id()) && note.contains("The switch stands"));

    servers.sql(target, SHOP, "DELETE FROM orders");
  }

  @Test
  void sourceStaysClosedUntilNoReplicaCanLoseTheDecisionToGoBack() {
    servers.useSuperuser();
    servers.newCluster.init(ofTarget).orThrow();
    servers.start(0, "--reverse");
    servers.switchOver(0);
    freezeAt(command -> command.input().orElse("").contains("E'OPENING'"), ofTarget);

    servers.run(
        target, "switch", MigrationServers.switchOptions(SHORT, Optional.empty(), "--back"), 4);

    assertThat(servers.sql(source, SHOP, "SHOW transaction_read_only")).isEqualTo("on");
    thaw();
    servers.switchOver(0, "--back");
    servers.asApp(source, "DELETE FROM orders WHERE id = 1");
  }

  @Test
  void replicasThatAreHiddenOrAwayAreObstacles() {
    servers.oldCluster.init(ofSource).orThrow();
    servers.newCluster.init(ofTarget).orThrow();
    assertThat(servers.start(3).message()).contains(ofSource.id(), "pg_monitor");
    servers.sql(source, "postgres", "GRANT pg_monitor TO master");
    servers.start(0);
    assertThat(servers.status().obstacles()).isEmpty();

    servers.oldCluster.stop(ofSource, "fast");
    servers.newCluster.stop(ofTarget, "fast");

    assertThat(servers.switchOver(3).message())
        .contains("the source has slots of replicas", "this cluster has slots of replicas");
  }

  @Test
  void delayedReplicaThatHasRestartedIsNoObstacle() {
    servers.newCluster.init(ofTarget).orThrow();
    servers.newCluster.sql(ofTarget, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
    servers.newCluster.sql(ofTarget, "SELECT pg_reload_conf()");
    servers.start(0);
    servers.newCluster.stop(ofTarget, "fast");
    servers.newCluster.start(ofTarget);
    assertThat(servers.newCluster.sql(target, "SELECT active FROM pg_replication_slots"))
        .isEqualTo("f");

    servers.switchOver(0);
  }

  /** It reports a flush only at the end of a segment. */
  @Test
  void programThatStoresTheLogIsNoReplica(@TempDir Path folder) throws IOException {
    servers.sql(source, "postgres", "GRANT pg_monitor TO master");
    servers.oldCluster.append(source, "pg_hba.conf", "host replication master 127.0.0.0/8 md5\n");
    servers.sql(source, "postgres", "SELECT pg_reload_conf()");
    servers.start(0);
    ProcessBuilder program =
        new ProcessBuilder(
            TestCluster.bin("pg_receivewal").toString(),
            "--directory=" + folder,
            "--status-interval=1",
            "--dbname=" + servers.url() + "?application_name=archiver");
    program.environment().put("PGPASSWORD", MigrationServers.PASSWORD);
    Process archiver = program.start();
    try {
      servers.oldCluster.awaitSql(
          source,
          "SELECT count(write_lsn) FROM pg_stat_replication WHERE application_name = 'archiver'",
          "1");

      switchWithin(Duration.ofSeconds(30), 0);
    } finally {
      archiver.destroyForcibly().onExit().join();
    }
  }

  @Test
  void formerPrimaryDropsTheSlotsOfAMigrationAndNoOthers() throws Exception {
    TestCluster cluster = servers.oldCluster;
    servers.sql(source, "postgres", "GRANT pg_monitor TO master");
    cluster.init(ofSource).orThrow();
    servers.start(0);
    String create = "SELECT pg_create_logical_replication_slot('%s', 'pgoutput')";
    servers.sql(source, SHOP, create.formatted("pg_1_sync_2_3"));
    servers.sql(source, "postgres", create.formatted("pg_4_sync_5_6"));
    servers.sql(source, "postgres", create.formatted("ec2cluster_migration_audit"));
    assertThat(cluster.engine(source).maintenance().orElseThrow().slots())
        .filteredOn(slot -> slot.loss().contains("--copy-again"))
        .hasSize(1);
    cluster.stop(source, "fast");
    cluster.run(cluster.engine(ofSource).promote(TestCluster.promoted(ofSource, List.of())));

    Supplier<Assignment> assignment = TestCluster.replicaOfUnpublished(ofSource);
    EngineNode engine = cluster.engine(source);
    assertThat(cluster.run(engine.rejoin(assignment, Rejoining.inPlace())).failure()).isEmpty();
    assertThat(cluster.run(engine.start(Role.REPLICA, assignment)).failure()).isEmpty();
    assertThat(cluster.run(engine.verify(Role.REPLICA, assignment)).failure()).isEmpty();

    assertThat(
            cluster.sql(
                source,
                "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots"))
        .isEqualTo("ec2cluster_migration_audit pg_4_sync_5_6");
  }

  private Report switchWithin(Duration deadline, int exitCode) {
    return servers.run(
        target,
        "switch",
        MigrationServers.switchOptions(
            deadline, Optional.of(Path.of("/bin/true")), "--skip-comparison"),
        exitCode);
  }

  private void freezeAt(Predicate<Command> moment, Node replica) {
    servers.wrapCommands(real ->
        command -> {
          if (frozen.isEmpty() && moment.test(command)) {
            freeze(replica);
          }
          return real.run(command);
        });
  }

  private void freeze(Node replica) {
    long receiver =
        Long.parseLong(servers.sql(replica, "postgres", "SELECT pid FROM pg_stat_wal_receiver"));
    frozen = Optional.of(receiver);
    servers.newCluster.signal(receiver, "STOP");
  }

  private void thaw() {
    servers.wrapCommands(real -> real);
    frozen.ifPresent(receiver -> servers.newCluster.signal(receiver, "CONT"));
    frozen = Optional.empty();
  }
}
