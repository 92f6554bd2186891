package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.spi.Standing;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a replica takes over from its primary, and what not. */
@Tag("ci")
class StandbySettingsIT {
  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11);
  private final Node replica = cluster.node(12);

  @BeforeEach
  void startPrimary() {
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
  }

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void targetOfAnEarlierRestoreDoesNotPromoteTheCopy() {
    cluster.append(
        primary,
        "postgresql.auto.conf",
        "recovery_target_time = '2026-01-01 00:00:00+00'\nrecovery_target_action = 'promote'\n");
    cluster.append(primary, "postgresql.conf", "recovery_target_inclusive = off\n");

    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);

    cluster.sql(primary, "CREATE TABLE t AS SELECT 7 AS x;");
    cluster.awaitSql(replica, "SELECT x FROM t;", "7");
    assertThat(cluster.sql(replica, "SHOW recovery_target_time;")).isEmpty();
    assertThat(cluster.engine(replica).standing().unfit()).isEmpty();
  }

  @Test
  void replicaThatHasLessThanItsPrimaryGetsItByInit() {
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
    raise();

    assertThat(cluster.engine(replica).unfitForReaders().orElse("")).contains("max_connections");
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);

    cluster.awaitSql(replica, "SELECT x FROM t;", "7");
    assertThat(cluster.sql(replica, "SHOW max_connections;")).isEqualTo("150");
    assertThat(cluster.engine(replica).unfitForReaders()).isEmpty();
  }

  private void raise() {
    cluster.sql(primary, "ALTER SYSTEM SET max_connections = 150;");
    cluster.stop(primary, "fast");
    cluster.start(primary);
    cluster.sql(primary, "CREATE TABLE t AS SELECT 7 AS x;");
    cluster.awaitSql(replica, "SELECT pg_is_wal_replay_paused();", "t");
  }

  /** From 14 on the standby pauses; before, it ends, and is started again by the promotion. */
  @Test
  void replicaWithLowerLimitsThanItsPrimaryIsReportedAndCanBePromoted() {
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
    raise();

    Standing paused = cluster.engine(replica).standing();
    String seen = cluster.engine(replica).probe().description();
    cluster.stop(primary, "immediate");
    RunResult promoted =
        cluster.run(cluster.engine(replica).promote(TestCluster.promoted(replica, List.of())));

    assertThat(paused.description())
        .contains("paused", "max_connections is 100 here and 150 on the primary", "init");
    assertThat(paused.unfit()).isEmpty();
    assertThat(paused.problem().orElse("")).contains("its replay is paused", "max_connections");
    assertThat(seen).contains("its replay is paused");
    assertThat(promoted.outcome()).as(promoted.message()).isEqualTo(Outcome.DONE);
    assertThat(cluster.sql(replica, "SELECT x FROM t;")).isEqualTo("7");
    assertThat(cluster.sql(replica, "SHOW max_connections;")).isEqualTo("150");
  }
}
