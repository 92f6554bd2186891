package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Logical slots that Postgres synchronises to its replicas, from version 17 on. */
@Tag("ci")
@Timeout(600)
class FailoverSlotsIT {
  private static final String SLOTS =
      "SELECT string_agg(slot_name || ' ' || synced, ', ' ORDER BY slot_name) FROM pg_replication_slots WHERE slot_type = 'logical'";

  private static final String UNREAD =
      "SELECT count(*) FROM pg_logical_slot_peek_binary_changes('feed', NULL, NULL, 'proto_version', '1', 'publication_names', 'every') WHERE get_byte(data, 0) = ascii('I')";
  private static final String AWAITED = "SHOW synchronized_standby_slots";

  @Test
  void aReaderWaitsForTheCandidatesAndOnlyAReplicaWithItsSlotTakesOver(
      @TempDir(factory = PostgresMatrixIT.SharedFolder.class) Path programs) throws IOException {
    String section =
        "bin-directory: %s\n  failover-slots: true"
            .formatted(PackagedPostgres.NEWEST.bin(programs).orElseThrow());
    BackEnd backEnd =
        BackEnd.local()
            .failingOver(LoopbackPorts.free())
            .with(section, "")
            .setting("autovacuum", "off");
    try (PostgresNodes nodes = new PostgresNodes(backEnd)) {
      Node first = nodes.node(11);
      Node late = nodes.node(12);
      Node early = nodes.node(13);
      nodes.init(first).expect(0);
      nodes.init(early).expect(0);
      ToolRun agent = nodes.start(first, "agent");
      nodes.start(early, "agent");
      nodes.awaitSql(first, AWAITED, "i_13");
      nodes.sql(first, "CREATE TABLE orders (id int); CREATE PUBLICATION every FOR ALL TABLES");
      nodes.sql(
          first, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput', failover => true)");
      Eventually.holds(() -> {
        // A copy lasts once the reader has passed the point at which it was made.
        nodes.sql(first, "SELECT pg_log_standby_snapshot()");
        nodes.sql(first, "SELECT pg_replication_slot_advance('feed', pg_current_wal_lsn())");
        assertThat(nodes.sql(early, SLOTS + " AND NOT temporary")).isEqualTo("feed true");
      });
      nodes.sql(first, "INSERT INTO orders SELECT generate_series(1, 100)");

      // The reader is paused, so Postgres cannot give a new replica its slot.
      nodes.init(late).expect(0);
      nodes.start(late, "agent");

      assertThat(nodes.awaitSuccess(first, "failover").toString())
          .contains("i-13 would take over", "lacks these replication slots: feed");
      assertThat(nodes.run(first, "handover", "--to", late.id()).expect(3).toString())
          .contains("slot feed stays");
      assertThat(nodes.run(first, "handover", "--dry-run").expect(0).output())
          .contains("i-13 may take over")
          .doesNotContain("slot feed");

      nodes.die(first, agent);

      nodes.awaitSql(early, "SELECT pg_is_in_recovery()", "f");
      nodes.awaitSql(early, AWAITED, "i_12");
      assertThat(nodes.sql(early, UNREAD)).isEqualTo("100");
      Eventually.holds(() ->
          assertThat(nodes.run(early, "failover").expect(10).toString())
              .contains("nobody would take over", "lacks these replication slots: feed"));
    }
  }

  @Test
  void aFormerPrimarySynchronisesItsSlotAndKeepsOneThatOnlyItHas(
      @TempDir(factory = PostgresMatrixIT.SharedFolder.class) Path programs) throws IOException {
    BackEnd backEnd =
        BackEnd.localWithRemote()
            .with("bin-directory: " + PackagedPostgres.NEWEST.bin(programs).orElseThrow(), "")
            .setting("wal_level", "logical")
            .setting("autovacuum", "off")
            .setting("hot_standby_feedback", "on")
            .setting("sync_replication_slots", "on");
    try (PostgresNodes nodes = new PostgresNodes(backEnd)) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      nodes.init(first).expect(0);
      nodes.init(second).expect(0);
      nodes.sql(
          first, "SELECT pg_create_logical_replication_slot('both', 'pgoutput', failover => true)");
      nodes.sql(first, "SELECT pg_create_logical_replication_slot('own', 'pgoutput')");
      nodes.awaitSql(second, SLOTS + " AND NOT temporary", "both true");

      nodes.run(first, "pool", "check").expect(0);
      nodes.awaitSql(first, AWAITED, "i_12");

      assertThat(nodes.run(first, "handover", "--to", second.id()).expect(3).toString())
          .contains("slot own stays")
          .doesNotContain("slot both");
      // The reader does not get past this transaction.
      nodes.sql(first, "CREATE TABLE unread ()");
      nodes.run(first, "handover", "--to", second.id(), "--accept-data-loss").expect(0);

      nodes.awaitSql(first, SLOTS + " AND NOT temporary", "both true, own false");
    }
  }
}
