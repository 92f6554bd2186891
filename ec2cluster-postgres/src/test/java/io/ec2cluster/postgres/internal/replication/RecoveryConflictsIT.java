package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Promotions of real standbys that would wait for their readers for ever. Each test has one. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecoveryConflictsIT {
  private static final Map<String, String> PATIENT =
      Map.of(
          "fsync", "off",
          "shared_buffers", "16MB",
          "autovacuum", "off",
          "hot_standby_feedback", "off",
          "max_standby_streaming_delay", "-1");

  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11, settings -> settings.settings(PATIENT));

  @BeforeAll
  void startPrimary() {
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    cluster.sql(primary, "CREATE ROLE reader LOGIN SUPERUSER PASSWORD 'reader';");
  }

  @AfterAll
  void stopServers() {
    cluster.close();
  }

  @Test
  void holdersOfALockAreEndedAlsoIfTheyComeBackAndOthersStay() throws SQLException {
    Node replica = replicaWith(12, "locked");
    AtomicBoolean done = new AtomicBoolean();
    try (Connection holder = session(replica, "BEGIN; SELECT FROM locked");
        Connection other = session(replica, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")) {
      cluster.sql(primary, "BEGIN; LOCK locked; COMMIT;".repeat(30) + "DELETE FROM locked;");
      awaitHeldUp(replica, "wait_event_type = 'Lock'");
      CompletableFuture<Void> report =
          CompletableFuture.runAsync(() -> readAgain(replica, done), Thread.ofPlatform()::start);
      try {
        promote(replica);
      } finally {
        done.set(true);
      }

      assertThat(cluster.sql(replica, "SELECT count(*) FROM locked;")).isEqualTo("0");
      assertThat(holder.isValid(5)).isFalse();
      assertThat(other.isValid(5)).isTrue();
      report.join();
    }
  }

  @Test
  void anOldSnapshotIsEndedAndAnIdleSessionStays() throws SQLException {
    Node replica = replicaWith(13, "cleaned");
    try (Connection holder = session(replica, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        Connection idle = session(replica, "SELECT 1")) {
      cluster.sql(primary, "DELETE FROM cleaned;");
      cluster.sql(primary, "VACUUM cleaned;");
      awaitHeldUp(replica, "wait_event = 'RecoveryConflictSnapshot'");

      promote(replica);

      assertThat(holder.isValid(5)).isFalse();
      assertThat(idle.isValid(5)).isTrue();
    }
  }

  @Test
  void aCursorThatPinsAPageIsEnded() throws SQLException {
    Node replica = replicaWith(14, "pinned");
    cluster.sql(primary, "BEGIN; INSERT INTO pinned VALUES (0); ROLLBACK;");
    try (Connection holder =
        session(replica, "BEGIN; DECLARE c CURSOR FOR SELECT * FROM pinned; FETCH c")) {
      cluster.sql(primary, "VACUUM pinned;");
      awaitHeldUp(replica, "wait_event_type LIKE 'Buffer%'");

      promote(replica);

      assertThat(holder.isValid(5)).isFalse();
    }
  }

  private Node replicaWith(int number, String table) {
    cluster.sql(primary, "CREATE TABLE " + table + " AS SELECT generate_series(1, 10) AS x;");
    Node replica =
        cluster.node(
            number, settings -> settings.settings(PATIENT).startTimeout(Duration.ofSeconds(30)));
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
    return replica;
  }

  private void awaitHeldUp(Node replica, String wait) {
    // A commit flushes what VACUUM has written.
    cluster.sql(primary, "SELECT pg_logical_emit_message(true, 'flush', '');");
    String written = cluster.sql(primary, "SELECT pg_current_wal_flush_lsn();");
    cluster.awaitSql(replica, "SELECT pg_last_wal_receive_lsn() >= '" + written + "';", "t");
    cluster.awaitSql(
        replica, "SELECT " + wait + " FROM pg_stat_activity WHERE backend_type = 'startup';", "t");
  }

  private void promote(Node replica) {
    RunResult result =
        cluster.run(cluster.engine(replica).promote(TestCluster.promoted(replica, List.of())));

    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    assertThat(result.notes()).anyMatch(note -> note.contains("held up the replay"));
  }

  private void readAgain(Node replica, AtomicBoolean done) {
    while (!done.get()) {
      try (Connection reader = session(replica, "BEGIN; SELECT FROM locked");
          Statement statement = reader.createStatement()) {
        while (!done.get()) {
          statement.execute("SELECT pg_sleep(0.1)");
        }
      } catch (SQLException ended) {
        // It comes back at once, as the client of a pool does.
      }
    }
  }

  private Connection session(Node node, String sql) throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:postgresql://%s:%d/postgres?preferQueryMode=simple&socketTimeout=60"
                .formatted(node.address(), cluster.port()),
            "reader",
            "reader");
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
    return connection;
  }
}
