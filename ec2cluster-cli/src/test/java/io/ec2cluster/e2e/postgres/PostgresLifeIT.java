package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The life of the role after the first boot: a primary at node 11 and replicas at 12 and 13, real
 * servers, the shipped command, over the local back end. What each change cost is printed.
 */
@Timeout(300)
class PostgresLifeIT {
  private static final int REFUSED = 3;
  private static final int LATE = 4;
  private static final int NO = 10;
  private static final int DEGRADED = 10;

  private PostgresNodes nodes;
  private Node first;
  private Node second;
  private Node third;
  private List<Node> all;

  @BeforeEach
  void startCluster() throws IOException {
    nodes = new PostgresNodes(BackEnd.localWithRemote());
    first = nodes.node(11);
    second = nodes.node(12);
    third = nodes.node(13);
    all = List.of(first, second, third);
    nodes.init(first).expect(0);
    nodes.initAtOnce(List.of(second, third)).forEach(result -> result.expect(0));
    nodes.sql(first, SqlWriter.PREPARATION);
    nodes.assertReplicates(first, List.of(second, third));
  }

  @AfterEach
  void stopCluster() throws IOException {
    nodes.close();
  }

  @Test
  void replicaWithMoreDataIsPromotedAndTheOldPrimaryComesBack() throws IOException {
    try (Writers writers = new Writers(nodes, all)) {
      cutOff(third);
      nodes.sql(first, "CREATE TABLE late AS SELECT 1 AS x");
      nodes.awaitSql(second, "SELECT x FROM late", "1");
      nodes.kill(first);

      ToolResult behind = nodes.run(third, "promote").expect(REFUSED);
      assertThat(behind.output() + behind.errors()).contains("i-12");
      assertThat(nodes.run(second, "promote").expect(0).text("role")).isEqualTo("primary");

      writers.finish().assertOnePrimary().print("promote after kill -9", second);
    }
    assertPublished(second, 2);
    reconnect(third);
    nodes.run(third, "pool", "check").expect(0);
    nodes.assertReplicates(second, List.of(third));

    // The old primary has its data, and no role.
    nodes.run(first, "lease", "check", "--start").expect(NO);
    for (Node node : all) {
      assertThat(nodes.status(node).expect(DEGRADED).output()).contains("ec2cluster rejoin");
    }
    assertThat(nodes.server(first.data())).isEmpty();

    nodes.run(first, "rejoin").expect(0);

    assertHealthy(second, List.of(first, third));
    nodes.run(first, "lease", "check", "--start").expect(0);
  }

  @Test
  @Tag("ci")
  void replicaLeavesThePrimaryStaysAndOfTwoOperatorsOneWins() throws IOException {
    nodes.run(first, "leave").expect(REFUSED);
    assertThat(slots(first)).isEqualTo("2");

    ToolResult left = nodes.run(third, "leave", "--deadline", "1s").expect(0);

    assertThat(left.steps("done")).containsSubsequence("leave the replica pool", "stop postgres");
    assertThat(nodes.zone()).doesNotContain("127.0.0.13");
    assertThat(nodes.server(third.data())).isEmpty();
    assertThat(slots(first)).isEqualTo("1");
    nodes.status(first).expect(0);

    nodes.init(third).expect(0);
    nodes.assertReplicates(first, List.of(second, third));
    nodes.kill(first);
    List<ToolRun> operators =
        List.of(nodes.start(second, "promote"), nodes.start(third, "promote"));
    List<ToolResult> results = operators.stream().map(ToolRun::await).toList();

    assertThat(results)
        .as(results.toString())
        .extracting(ToolResult::exitCode)
        .containsExactlyInAnyOrder(0, REFUSED);
    boolean secondWon = results.get(0).exitCode() == 0;
    Node winner = secondWon ? second : third;
    Node loser = secondWon ? third : second;
    assertThat(results.get(secondWon ? 1 : 0).toString()).contains(winner.id());
    assertPublished(winner, 2);
    nodes.run(loser, "pool", "check").expect(0);
    nodes.assertReplicates(winner, List.of(loser));
    for (Node node : List.of(winner, loser)) {
      assertThat(nodes.status(node).expect(NO).output()).contains("i-11, the former primary");
    }
  }

  @Test
  @Tag("ci")
  void handoverLosesNothingOnWhicheverNodeItIsAskedFor() throws IOException {
    try (Writers writers = new Writers(nodes, all)) {
      nodes.run(first, "handover", "--to", second.id()).expect(0);

      writers.finish().assertOnePrimary().assertNothingLost(second);
      writers.print("handover that calls the candidate", second);
    }
    assertPublished(second, 2);
    nodes.run(third, "pool", "check").expect(0);
    assertHealthy(second, List.of(first, third));

    nodes.sql(second, "CREATE UNLOGGED TABLE carts AS SELECT 7");
    try (Writers writers = new Writers(nodes, all)) {
      assertThat(nodes.run(third, "handover").expect(REFUSED).toString())
          .contains("empties the unlogged tables");
      assertThat(nodes.run(third, "handover", "--accept-data-loss").expect(0).output())
          .contains("empties the unlogged tables");

      writers.finish().assertOnePrimary().assertNothingLost(third);
      writers.print("handover from the replica", third);
    }
    assertPublished(third, 3);
    nodes.run(first, "pool", "check").expect(0);
    assertHealthy(third, List.of(first, second));
  }

  @Test
  @Tag("ci")
  void handoverGoesToAWaitingCandidateAndIsTakenBackIfNobodyComes() throws IOException {
    try (Writers writers = new Writers(nodes, all)) {
      ToolRun waits = nodes.start(second, "promote", "--await-offer", "60s");
      nodes.run(first, "handover", "--to", second.id(), "--candidate-waits").expect(0);
      waits.await().expect(0);

      writers.finish().assertOnePrimary().assertNothingLost(second);
      writers.print("handover to a waiting candidate", second);
    }
    assertPublished(second, 2);
    nodes.run(third, "pool", "check").expect(0);
    assertHealthy(second, List.of(first, third));

    try (Writers writers = new Writers(nodes, all)) {
      nodes
          .run(second, "handover", "--to", third.id(), "--candidate-waits", "--deadline", "3s")
          .expect(LATE);

      writers.finish().assertOnePrimary().assertNothingLost(second);
      writers.print("handover that nobody takes up", second);
    }
    assertHealthy(second, List.of(first, third));
  }

  @Test
  @Tag("ci")
  void theOldPrimaryRunsAgainAndCancelsAnUnfinishedPromotion() throws IOException {
    Files.writeString(
        second.folder().resolve("config.yaml"),
        "\nhooks: {before-publish: ['false']}\n",
        StandardOpenOption.APPEND);
    nodes.freeze(first);
    assertThat(nodes.run(second, "promote", "--force").exitCode()).isNotZero();
    nodes.kill(second);
    nodes.thaw(first);

    assertThat(nodes.run(third, "promote").expect(REFUSED).errors())
        .contains("i-11", "'ec2cluster lease release --force' and 'ec2cluster init' there");
    nodes.run(first, "lease", "release", "--force").expect(0);
    nodes.init(first).expect(0);

    nodes.run(second, "rejoin").expect(0);
    nodes.assertReplicates(first, List.of(second, third));
    assertThat(nodes.primaryAddress()).hasValue(first.address());
  }

  /** Its primary goes on without it. */
  private void cutOff(Node replica) {
    nodes.sql(replica, "ALTER SYSTEM SET primary_conninfo = 'host=127.0.0.1 port=1'");
    nodes.sql(replica, "SELECT pg_reload_conf()");
    nodes.awaitSql(replica, "SELECT count(*) FROM pg_stat_wal_receiver", "0");
  }

  private void reconnect(Node replica) {
    nodes.sql(replica, "ALTER SYSTEM RESET primary_conninfo");
    nodes.sql(replica, "SELECT pg_reload_conf()");
  }

  private String slots(Node primary) {
    return nodes.sql(primary, "SELECT count(*) FROM pg_replication_slots");
  }

  /** In the record, by the name, and no longer in the pool. */
  private void assertPublished(Node primary, int epoch) throws IOException {
    assertThat(nodes.zone())
        .contains(
            "\"state=published\"", "\"owner=" + primary.id() + "\"", "\"epoch=" + epoch + "\"")
        .contains("primary.maindb.example.com. 60 IN A " + primary.address())
        .doesNotContain("replica.maindb.example.com. 60 IN A " + primary.address());
  }

  /** Replicates, all replicas are in the pool, and every node says so. */
  private void assertHealthy(Node primary, List<Node> replicas) throws IOException {
    nodes.assertReplicates(primary, replicas);
    for (Node replica : replicas) {
      assertThat(nodes.zone()).contains("replica.maindb.example.com. 60 IN A " + replica.address());
    }
    for (Node node : all) {
      nodes.status(node).expect(0);
    }
  }
}
