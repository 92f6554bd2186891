package io.ec2cluster.e2e.postgres;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Logical slots that Postgres synchronises to its replicas, from version 17 on. */
@Tag("ci")
@Tag("full")
@Timeout(600)
class FailoverSlotsIT {
  private static final String SLOTS =
      "SELECT string_agg(slot_name || ' ' || synced, ', ' ORDER BY slot_name) FROM pg_replication_slots WHERE slot_type = 'logical'";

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

      nodes.run(first, "handover", "--to", second.id()).expect(0);

      nodes.awaitSql(first, SLOTS, "both true, own false");
    }
  }
}
