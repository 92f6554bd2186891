package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Synchronous commits while somebody operates the primary. */
@Tag("ci")
@Timeout(300)
class SynchronousCommitsIT extends FailoverScenario {
  SynchronousCommitsIT() throws IOException {}

  @Test
  void afterACleanStopPromoteNeedsNoAcceptedLoss() throws IOException {
    startCluster();
    awaitSynchronous(first, List.of(second));
    nodes.sql(first, "CREATE TABLE confirmed AS SELECT 7 AS n");

    nodes.stop(first);
    talk(first).awaitMetric("ec2cluster_failover_candidates", "", 0);
    talk(first).awaitGrowth("ec2cluster_heartbeats_total", "done", 2);

    nodes.run(second, "promote").expect(0);
    assertThat(nodes.sql(second, "SELECT n FROM confirmed WHERE NOT pg_is_in_recovery()"))
        .isEqualTo("7");
  }

  @Test
  void commitsGoOnAloneWhileAHandoverWaitsForItsCheckpoint() throws Exception {
    startCluster();
    awaitSynchronous(first, List.of(second));
    String checkpointer =
        nodes.sql(first, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
    signal("STOP", checkpointer);
    try {
      ToolRun handover = nodes.start(first, "handover");
      nodes.awaitSql(
          first, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'CheckpointStart'", "1");
      nodes.freeze(second);

      long begun = System.nanoTime();
      nodes.sql(first, "CREATE TABLE alone AS SELECT 1");
      nodes.sql(first, "INSERT INTO alone VALUES (2)");

      assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(20));
      assertThat(handover.process().isAlive()).isTrue();
      assertThat(first.data().resolve("ec2cluster.conf")).content().doesNotContain("stand-in");
      handover.process().destroyForcibly();
    } finally {
      signal("CONT", checkpointer);
    }

    nodes.awaitSql(first, "SELECT current_setting('synchronous_standby_names') = ''", "t");
    nodes.thaw(second);
    awaitSynchronous(first, List.of(second));
  }

  @Test
  void aReplicaIsNoCandidateUntilTheCheckpointerLetsCommitsWait() throws Exception {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    String checkpointer =
        nodes.sql(first, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
    try {
      freezeAtWork(checkpointer);
      startAgent(first);
      startAgent(second);

      Objects.requireNonNull(agents.get(first)).awaitOutput("for the checkpointer to read");
      talk(first).awaitGrowth("ec2cluster_heartbeats_total", "done", 3);
      nodes.run(second, "failover").expect(10);
    } finally {
      signal("CONT", checkpointer);
    }

    awaitSynchronous(first, List.of(second));
  }

  /** Tries until the signal meets the checkpointer within a checkpoint. */
  private void freezeAtWork(String checkpointer) throws IOException, InterruptedException {
    String rests =
        "SELECT wait_event = 'CheckpointerMain' FROM pg_stat_activity WHERE pid = " + checkpointer;
    AtomicBoolean frozen = new AtomicBoolean();
    DaemonThreads.start(
        "checkpoints",
        () -> {
          while (!frozen.get()) {
            nodes.sql(first, "DO 'BEGIN FOR i IN 1..100 LOOP CHECKPOINT; END LOOP; END'");
          }
        });
    do {
      signal("CONT", checkpointer);
      signal("STOP", checkpointer);
    } while (nodes.sql(first, rests).equals("t"));
    frozen.set(true);
  }

  @Test
  void aPrimaryThatIsCutOffDisconnectsTheClientWhoseCommitWaits() throws Exception {
    startCluster();
    awaitSynchronous(first, List.of(second));

    // No heartbeat is stored while the local back end is locked.
    try (FileChannel table =
            FileChannel.open(
                nodes.folder().resolve("cloud/records/.lock"), StandardOpenOption.WRITE);
        FileLock _ = table.lock()) {
      nodes.freeze(second, Objects.requireNonNull(agents.get(second)));

      assertThatThrownBy(() -> nodes.sql(first, "CREATE TABLE unconfirmed AS SELECT 1"))
          .hasMessageContaining("canceling the wait for synchronous replication and terminating");
    } finally {
      nodes.thaw(second, Objects.requireNonNull(agents.get(second)));
    }
  }

  private static void signal(String name, String pid) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start().waitFor())
        .isZero();
  }
}
