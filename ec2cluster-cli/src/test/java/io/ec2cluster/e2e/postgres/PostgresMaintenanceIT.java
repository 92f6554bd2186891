package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.support.Eventually;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Planned work on three nodes with agents, real servers and real PgBouncers. */
@Tag("ci")
@Timeout(900)
class PostgresMaintenanceIT extends MaintenanceScenario {
  PostgresMaintenanceIT() throws IOException {}

  @Test
  void aRollStopsAtAServerThatDoesNotComeBackAndThenFailsNoTransaction() throws Exception {
    usePoolers();
    startCluster();
    List<Process> loads = List.of(poolers.get(0).load(), poolers.get(1).load());
    List<String> started = ask(STARTED);

    edit(all, "16MB", "24MB");
    edit(List.of(third), "24MB", "24MB, shared_preload_libraries: missing");
    assertThat(nodes.run(first, "restart", "--all").expect(5).text("message"))
        .contains("on i-13", "runs again with its earlier", "\"missing\"");
    assertThat(ask("SHOW shared_buffers")).containsExactly("16MB", "24MB", "16MB");
    assertThat(nodes.sql(first, STARTED)).isEqualTo(started.get(0));
    assertThat(first.data().resolve("ec2cluster.conf")).content().contains("16MB");
    assertThat(inText("status").output())
        .contains(
            "i-11 waits for a restart: shared_buffers",
            "shared_preload_libraries differs in the configurations: one value on i-11, i-12 | another on i-13")
        .doesNotContain("i-12 waits");
    assertThat(nodes.run(second, "status").output())
        .contains("\"notices\"", "i-11 waits for a restart: shared_buffers");

    String restarted = nodes.sql(second, STARTED);
    edit(List.of(third), ", shared_preload_libraries: missing", "");
    inText("restart", "--all").expect(0);
    assertThat(ask("SHOW shared_buffers")).containsOnly("24MB");
    assertThat(nodes.sql(second, STARTED)).as("the second run continues").isEqualTo(restarted);
    assertThat(primary()).isNotEqualTo(first);
    poolers.get(0).assertUnharmed(loads.get(0), primary());
    poolers.get(1).assertUnharmed(loads.get(1), primary());
  }

  @Test
  void aLimitIsLoweredWithThePrimaryInPlaceAndRequestsMoveTheRole() throws Exception {
    usePoolers();
    startCluster();
    Process load = poolers.get(0).load();
    List<String> started = ask(STARTED);
    for (String wrong : List.of("wrok_mem: 9MB", "[")) {
      edit(List.of(third), "16MB", "16MB, " + wrong);
      assertThat(nodes.run(second, "restart", "--all").expect(2).text("message"))
          .contains("on i-13");
      edit(List.of(third), ", " + wrong, "");
    }
    agent(third)
        .awaitOutput(
            "keeps its settings, because the changed ones are wrong: the server would refuse");
    edit(all, "jit:", "work_mem: 9MB, jit:");
    nodes.run(second, "restart", "--all", "--pending").expect(0);
    assertThat(ask("SHOW work_mem")).containsOnly("9MB");
    assertThat(ask(STARTED)).isEqualTo(started);

    edit(all, "16MB", "16MB, max_connections: 50, max_locks_per_transaction: 128");
    nodes.run(second, "restart", "--all", "--dry-run").expect(0);
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(0).steps("done"))
        .containsSubsequence(
            "restart i-13 beforehand", "restart i-11 in place", "restart i-12", "restart i-13");
    assertThat(
            ask(
                "SELECT current_setting('max_connections'), current_setting('max_locks_per_transaction')"))
        .containsOnly("50|128");
    assertThat(nodes.zone()).contains("\"epoch=1\"");

    nodes.run(third, "handover").expect(0);
    assertThat(primary()).isEqualTo(third);
    awaitCandidates(third);
    inText("handover", "--to", "i-99").expect(3);
    assertThat(inText("handover", "--deadline", "5s").expect(2).toString())
        .contains("--deadline: a request to the primary's agent has none");
    inText("handover", "--to", second.id()).expect(0);
    assertThat(primary()).isEqualTo(second);
    inText("failover", "pause", "--for", "1h").expect(0);
    Eventually.holds(() -> nodes.run(second, "failover").expect(10));
    agent(third).process().destroy();
    agent(third).await();
    assertThat(nodes.run(second, "handover", "--to", first.id()).expect(3).text("message"))
        .contains("only it can point that node's pooler");
    poolers.get(0).assertUnharmed(load, second);
  }

  @Test
  void aRollWaitsForNoDelayedReplicaAndLeavesAPausedOneRunning() throws Exception {
    startCluster();
    nodes.run(third, "pool", "leave").expect(0);
    edit(List.of(third), "16MB", "16MB, recovery_min_apply_delay: 1h");
    nodes.run(third, "reload").expect(0);
    nodes.sql(first, "CREATE TABLE late AS SELECT 1");
    edit(all, "16MB", "24MB");

    nodes.run(first, "restart", "--all").expect(0);

    assertThat(ask("SHOW shared_buffers")).containsOnly("24MB");
    assertThat(primary()).isEqualTo(second);
    nodes.init(third).expect(0);

    nodes.sql(first, "SELECT pg_wal_replay_pause()");
    nodes.sql(second, "DROP TABLE late");
    edit(all, "24MB", "32MB");
    assertThat(inText("restart", "--all").expect(0).toString()).contains("i-11 is not restarted");
    assertThat(ask("SHOW shared_buffers")).containsExactly("24MB", "32MB", "32MB");
    assertThat(nodes.sql(first, "TABLE late")).isEqualTo("1");
    assertThat(primary()).isEqualTo(second);
  }

  @Test
  void anOldPrimaryThatDoesNotComeBackGetsItsSettingsBack() throws IOException {
    edit(all, "engine: postgres", "engine: postgres\nsynchronous: {replicas: 2, strict: true}");
    nodes.init(first).expect(0);
    nodes.initAtOnce(List.of(second, third)).forEach(result -> result.expect(0));
    all.forEach(node -> agents.put(node, nodes.start(node, "agent")));
    awaitCandidates(first);
    edit(List.of(first), "16MB", "16MB, shared_preload_libraries: missing");
    assertThat(inText("restart", "--all", "--dry-run").expect(0).toString())
        .contains("commits wait while i-12 restarts");
    nodes.run(second, "restart", "--all", "--pending").expect(5);
    agent(first).awaitOutput("runs again with its earlier shared_preload_libraries");
    nodes.assertReplicates(
        primary(), all.stream().filter(node -> !node.equals(primary())).toList());
  }

  @Test
  void aPrimaryThatDoesNotStartAgainHandsItsRoleOver() throws IOException {
    startPair();
    nodes.sql(first, "CREATE TABLE written_last AS SELECT 7 AS n");
    nodes.sql(first, "ALTER SYSTEM SET shared_preload_libraries = 'missing'");

    nodes.run(first, "restart").expect(5);

    Eventually.holds(() ->
        assertThat(nodes.primaryAddress().orElse(first.address())).isNotEqualTo(first.address()));
    assertThat(nodes.sql(primary(), "UPDATE written_last SET n = n + 1 RETURNING n"))
        .isEqualTo("8");
  }
}
