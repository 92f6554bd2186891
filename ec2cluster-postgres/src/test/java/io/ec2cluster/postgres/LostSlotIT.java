package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slots that no longer keep what they were made for, because a replica was away for too long. */
@Tag("ci")
class LostSlotIT {
  /** Enough for a copy on a busy machine, and less than {@link #writeMuch} writes. */
  private static final Map<String, String> LITTLE_LOG =
      Map.of(
          "fsync", "off",
          "shared_buffers", "16MB",
          "wal_keep_size", "0",
          "max_slot_wal_keep_size", "64MB",
          "min_wal_size", "32MB",
          "max_wal_size", "32MB");

  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11, s -> s.settings(LITTLE_LOG));
  private final Node replica = cluster.node(12, s -> s.settings(LITTLE_LOG));

  @BeforeEach
  void startServers() {
    for (Node node : List.of(primary, replica)) {
      Report report = cluster.init(node);
      assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
    }
  }

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void replicaWhoseSlotIsLostStreamsAgainFromAFreshCopy() {
    cluster.stop(replica, "immediate");
    writeMuch();
    cluster.awaitSql(primary, "SELECT wal_status FROM pg_replication_slots;", "lost");

    EngineNode engine = cluster.engine(replica);
    Supplier<Assignment> assignment = TestCluster.replicaOf(primary, Optional.empty());
    List<Step> steps = new ArrayList<>(engine.rejoin(assignment, new Rejoining(true, true)));
    steps.addAll(engine.start(Role.REPLICA, assignment));
    steps.addAll(engine.verify(Role.REPLICA, assignment));
    RunResult result = cluster.run(steps);

    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    assertThat(result.notes())
        .contains("the replication slot i_12 was created anew on the primary");
    assertThat(cluster.sql(primary, "SELECT wal_status, active FROM pg_replication_slots;"))
        .isEqualTo("reserved|t");
  }

  @Test
  void initOfSuchAReplicaSaysThatItNeedsAFreshCopy() {
    cluster.stop(replica, "immediate");
    writeMuch();
    cluster.awaitSql(primary, "SELECT wal_status FROM pg_replication_slots;", "lost");

    Report report = cluster.init(replica);

    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.REFUSED);
    assertThat(report.message()).contains("does not have the WAL any more", "rejoin --reclone");
  }

  @Test
  void promotionMakesLostSlotsAnew() {
    cluster.sql(replica, "SELECT pg_create_physical_replication_slot('i_13', true);");
    writeMuch();
    String position = cluster.sql(primary, "SELECT pg_current_wal_flush_lsn();");
    cluster.awaitSql(replica, "SELECT pg_last_wal_replay_lsn() >= '" + position + "';", "t");
    cluster.sql(replica, "CHECKPOINT;");
    cluster.awaitSql(replica, "SELECT wal_status FROM pg_replication_slots;", "lost");
    cluster.stop(primary, "immediate");

    RunResult promoted =
        cluster.run(
            cluster
                .engine(replica)
                .promote(
                    TestCluster.promoted(replica, List.of(new Member("i-13", "127.0.0.13", 1)))));

    assertThat(promoted.outcome()).as(promoted.message()).isEqualTo(Outcome.DONE);
    assertThat(cluster.sql(replica, "SELECT slot_name, wal_status FROM pg_replication_slots;"))
        .isEqualTo("i_13|reserved");
  }

  private void writeMuch() {
    for (int i = 0; i < 8; i++) {
      cluster.sql(primary, "SELECT pg_logical_emit_message(false, 'x', 'x');");
      cluster.sql(primary, "SELECT pg_switch_wal();");
    }
    cluster.sql(primary, "CHECKPOINT;");
  }
}
