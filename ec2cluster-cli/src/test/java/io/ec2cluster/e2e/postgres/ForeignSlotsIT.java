package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Planned work on a primary that has slots of readers outside the cluster. */
@Tag("ci")
@Timeout(600)
class ForeignSlotsIT {
  private static final String STORE =
      """
      agent: {listen: "127.0.0.NUMBER:%d"}
      cluster-config: FOLDER/store
      cluster-config-initial: FOLDER/initial.yaml\
      """;
  private static final String SHARED =
      """
      failover: automatic
      postgres:
        settings: {wal_level: logical, hot_standby_feedback: on, track_activity_query_size: %s}
      """;
  private static final String UNREAD =
      "SELECT count(*) FROM pg_logical_slot_peek_changes('feed', NULL, NULL) WHERE data LIKE 'table public.orders:%'";

  @Test
  void aRestartKeepsThemAndAHandoverLosesThemOnlyIfThatIsAccepted() throws IOException {
    try (PostgresNodes nodes = withStore()) {
      String next =
          Files.writeString(nodes.folder().resolve("next.yaml"), SHARED.formatted("4kB"))
              .toString();
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      for (Node node : List.of(first, second)) {
        nodes.init(node).expect(0);
        nodes.start(node, "agent");
      }
      nodes.awaitSuccess(second, "failover");
      nodes.sql(first, "SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
      nodes.sql(first, "SELECT pg_create_physical_replication_slot('barman', true)");
      nodes.sql(first, "CREATE TABLE orders AS SELECT generate_series(1, 100)");

      assertThat(nodes.run(second, "config", "apply", next, "--dry-run").expect(0).output())
          .contains(": barman, feed. So the primary restarts in place");
      nodes.run(second, "config", "apply", next).expect(0);

      assertThat(nodes.sql(first, "SHOW track_activity_query_size")).isEqualTo("4kB");
      assertThat(nodes.run(first, "handover").expect(3).toString())
          .contains("slot feed stays", "slot barman stays", "'accept-loss: [slots]'");
      assertThat(nodes.sql(first, UNREAD)).isEqualTo("100");

      nodes.awaitSuccess(second, "failover");
      nodes.sql(first, "CREATE UNLOGGED TABLE newer_than_any_report AS SELECT 7");
      assertThat(nodes.run(second, "restart", "--all", "--dry-run").expect(0).output())
          .contains("empties the unlogged tables")
          .doesNotContain("minutes old");
      assertThat(nodes.run(second, "handover").expect(3).toString())
          .contains(": barman, feed", "empties the unlogged tables", "--accept-data-loss");
      assertThat(nodes.sql(first, "TABLE newer_than_any_report")).isEqualTo("7");

      assertThat(nodes.run(second, "handover", "--accept-data-loss").expect(0).output())
          .contains(": barman, feed", "empties the unlogged tables");

      assertThat(nodes.run(second, "status").output())
          .contains("nobody reads the replication slot barman")
          .containsPattern("slot feed, which keeps .* of WAL and holds back the primary's vacuum");
    }
  }

  @Test
  void theSameGoesForUnloggedTables() throws IOException {
    try (PostgresNodes nodes = withStore()) {
      Path next = Files.writeString(nodes.folder().resolve("next.yaml"), SHARED.formatted("4kB"));
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      for (Node node : List.of(first, second)) {
        nodes.init(node).expect(0);
        nodes.start(node, "agent");
      }
      nodes.awaitSuccess(second, "failover");
      nodes.sql(first, "CREATE UNLOGGED TABLE carts AS SELECT 7");

      nodes.run(second, "config", "apply", next.toString()).expect(0);

      assertThat(nodes.sql(first, "SHOW track_activity_query_size")).isEqualTo("4kB");
      assertThat(nodes.sql(first, "TABLE carts")).isEqualTo("7");
      for (Node node : List.of(first, second)) {
        assertThat(nodes.run(node, "handover", "--dry-run").expect(3).toString())
            .contains("empties the unlogged tables in the database 'postgres'");
      }

      Files.writeString(next, SHARED.formatted("4kB") + "accept-loss: [unreplicated]\n");
      nodes.run(second, "config", "apply", next.toString()).expect(0);
      nodes.awaitSuccess(second, "handover");

      assertThat(nodes.isPrimary(second)).isTrue();
    }
  }

  @Test
  void aReplicaSaysThatItCouldNotAskThePrimary() throws IOException {
    try (PostgresNodes nodes = withStore()) {
      nodes.init(nodes.node(11)).expect(0);
      Node second = nodes.node(12);
      nodes.init(second).expect(0);

      assertThat(nodes.run(second, "handover", "--dry-run").expect(0).output())
          .contains("warning: what a handover loses is not known", "its agent did not answer");
    }
  }

  @Test
  void anAgentThatCatchesUpDoesNotHandUnloggedRowsAway() throws Exception {
    try (PostgresNodes nodes = withStore()) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      nodes.init(first).expect(0);
      nodes.sql(first, "CREATE UNLOGGED TABLE carts AS SELECT 7");
      Files.writeString(nodes.folder().resolve("initial.yaml"), SHARED.formatted("4kB"));
      nodes.init(second).expect(0);

      nodes.start(first, "agent");
      nodes.start(second, "agent");
      nodes.awaitSuccess(second, "failover");
      // The primary's agent considers a handover every 15 seconds.
      Thread.sleep(50_000);

      assertThat(nodes.isPrimary(second)).as("the replica is promoted").isFalse();
      assertThat(nodes.sql(first, "TABLE carts")).isEqualTo("7");
      assertThat(nodes.status(first).output()).contains("track_activity_query_size");
    }
  }

  private static PostgresNodes withStore() throws IOException {
    PostgresNodes nodes =
        new PostgresNodes(BackEnd.local().with("", STORE.formatted(LoopbackPorts.free())));
    Files.createDirectory(nodes.folder().resolve("store"));
    Files.writeString(nodes.folder().resolve("initial.yaml"), SHARED.formatted("1kB"));
    return nodes;
  }
}
