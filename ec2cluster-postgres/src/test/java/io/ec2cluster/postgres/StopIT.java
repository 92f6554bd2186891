package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** A server that is told to stop, and whose archive or replica does not answer. */
@Tag("ci")
class StopIT {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private final TestCluster cluster = new TestCluster();

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void archiveThatHangsHoldsNobodyUp() {
    Node primary = withHangingArchive();

    RunResult stopped = stop(primary);

    assertThat(stopped.notes()).anyMatch(note -> note.contains("archive_status"));
    assertThat(cluster.engine(primary).standing().position()).isPresent();
  }

  @Test
  void replicaThatIsFrozenHoldsNobodyUp() {
    Node primary = cluster.node(11);
    Node replica = cluster.node(12);
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
    long receiver = Long.parseLong(cluster.sql(replica, "SELECT pid FROM pg_stat_wal_receiver;"));
    cluster.signal(receiver, "STOP");
    try {
      stop(primary);

      assertThat(cluster.engine(primary).standing().position()).isPresent();
    } finally {
      cluster.signal(receiver, "CONT");
    }
  }

  @Test
  void aLogicalReaderThatConfirmsNothingHoldsNobodyUp() throws SQLException {
    Node primary =
        cluster.node(
            11,
            s ->
                s.settings(
                    Map.of("fsync", "off", "wal_level", "logical", "wal_sender_timeout", "0")));
    Node replica = cluster.node(12);
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
    cluster.sql(primary, "SELECT pg_create_logical_replication_slot('reader', 'test_decoding');");

    try (Connection reader =
        DriverManager.getConnection(
            "jdbc:postgresql://%s:%d/postgres?user=replicator&replication=database&preferQueryMode=simple&assumeMinServerVersion=11"
                .formatted(primary.address(), cluster.port()))) {
      reader
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyDual("START_REPLICATION SLOT reader LOGICAL 0/0");
      cluster.sql(primary, "CREATE TABLE unconfirmed AS SELECT 1;");

      assertThat(stop(primary).notes()).singleElement().asString().contains("was disconnected");
    }

    Position last = cluster.engine(primary).standing().position().orElseThrow();
    assertThat(cluster.engine(replica).standing().position().orElseThrow().reaches(last)).isTrue();
  }

  @Test
  void theFinalPositionIsKnownWhileTheArchiverHangsAndAStartWaitsForItsEnd() {
    Node primary = withHangingArchive();
    EngineNode engine = cluster.engine(primary);

    assertThat(cluster.run(engine.stopWrites()).outcome()).isEqualTo(Outcome.DONE);
    assertThat(engine.probe().running()).isEqualTo(Probe.Running.UNKNOWN);
    assertThat(engine.standing().position()).isPresent();

    RunResult started = cluster.run(engine.start(Role.PRIMARY, TestCluster.founder(primary)));
    assertThat(started.outcome()).as(started.message()).isEqualTo(Outcome.DONE);
    assertThat(cluster.sql(primary, "SELECT pg_is_in_recovery();")).isEqualTo("f");
  }

  @Test
  void aPrimaryThatIgnoresTheStopHasNotStoppedItsWrites() {
    Node primary = cluster.node(11);
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    Path idle = cluster.binWith("pg_ctl", "exit 0");
    Node deaf =
        cluster.again(primary, s -> s.binDirectory(idle).startTimeout(Duration.ofSeconds(1)));

    assertThat(cluster.run(cluster.engine(deaf).stopWrites()).message()).contains("is not stopped");
  }

  /** A rejoin and a restore refuse such a process at once, and rely on the stop before them. */
  @Test
  void aStopWaitsForTheLastProcessOfAKilledServer() throws IOException {
    Node primary = cluster.node(11);
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    cluster.stop(primary, "immediate");
    Process orphan = cluster.orphan(primary);
    try {
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Thread.ofPlatform()::start)
          .execute(orphan::destroy);

      stop(primary);

      assertThat(cluster.server(primary).processes().all()).isEmpty();
    } finally {
      orphan.destroy();
    }
  }

  private Node withHangingArchive() {
    Path hangs = TestCluster.script(cluster.folder().resolve("archive"), "exec sleep 100");
    Node primary =
        cluster.node(
            11,
            s ->
                s.settings(
                    Map.of("fsync", "off", "archive_mode", "on", "archive_command", "" + hangs)));
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    cluster.sql(primary, "SELECT pg_switch_wal();");
    return primary;
  }

  private RunResult stop(Node node) {
    long begin = System.nanoTime();
    RunResult stopped = cluster.run(cluster.engine(node).stop());
    assertThat(stopped.outcome()).as(stopped.message()).isEqualTo(Outcome.DONE);
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(LIMIT);
    return stopped;
  }
}
