package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.documents.ShownOutput.assertPrinted;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * With {@code failover: automatic} the agents bring real servers back, and nobody runs a command.
 */
@Tag("ci")
@Timeout(600)
class PostgresHealingIT {
  private static final int OK = 200;

  private final int agentPort = LoopbackPorts.free();
  private final Map<Node, ToolRun> agents = new LinkedHashMap<>();
  private final PostgresNodes nodes;
  private final Node first;
  private final Node second;

  PostgresHealingIT() throws IOException {
    nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
    first = nodes.node(11);
    second = nodes.node(12);
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    nodes.close();
  }

  @Test
  void crashedServersComeBackAndTheTakeoverIsReported() throws IOException {
    startCluster();

    nodes.kill(second);

    talk(second).awaitMetric("ec2cluster_restarts_total", "", 1);
    nodes.assertReplicates(first, List.of(second));
    nodes.awaitSuccess(second, "failover");

    nodes.die(first, agent(first));
    nodes.changeAlone(first, "INSERT INTO t VALUES (1)\nINSERT INTO t VALUES (2)");
    talk(second).await("/primary", OK);
    startAgent(first);

    talk(first).await("/replica", OK);
    assertThat(nodes.awaitSuccess(first, "failover").output())
        .contains("\"cause\" : \"silent\"", "\"lostCommits\" : 2")
        .containsPattern("\"tookMillis\" : \\d{5}");
    assertPrinted(
        "operate/failover.md", "TAKEOVER", nodes.startWithText(first, "failover").await().output());
    assertThat(agent(second).errors())
        .content()
        .containsPattern(
            "\\d{4}-\\S+T\\S+ WARN agent - the replica has crashed: it is started again");
  }

  @Test
  void aReplicaWhoseLogIsGoneGetsAFreshCopy() throws IOException {
    startCluster();
    nodes.stop(second);
    nodes.awaitSql(first, "SELECT count(*) FROM pg_replication_slots WHERE active", "0");
    nodes.sql(first, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    nodes.sql(first, "ALTER SYSTEM SET wal_keep_size = 0");
    nodes.sql(first, "SELECT pg_reload_conf()");
    for (int segment = 0; segment < 3; segment++) {
      nodes.sql(first, "INSERT INTO t VALUES (1); SELECT pg_switch_wal()");
      nodes.sql(first, "CHECKPOINT");
    }

    nodes.startByHand(second);

    agent(second).awaitOutput("does not have the WAL any more");
    talk(second).await("/replica", OK);
    nodes.assertReplicates(first, List.of(second));
    assertThat(nodes.status(second).output()).contains("keeps its old data in");
  }

  @Test
  void strictCommitsWaitUntilAReplicaIsBack() throws Exception {
    configure("synchronous: {replicas: 1, strict: true}");
    startCluster();

    nodes.die(first, agent(first));

    talk(second).await("/primary", OK);
    CompletableFuture<String> commit =
        CompletableFuture.supplyAsync(
            () -> nodes.sql(second, "INSERT INTO t VALUES (1)"), Thread.ofPlatform()::start);
    nodes.awaitSql(
        second, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'", "1");
    agent(second).awaitOutput("done: publish the primary name");
    assertThat(commit).isNotDone();
    startAgent(first);
    assertThat(commit).succeedsWithin(Duration.ofMinutes(2));
    nodes.assertReplicates(second, List.of(first));
    assertThat(talk(second).metric("ec2cluster_asynchronous_fallbacks_total", "")).isZero();
  }

  @Test
  void neitherAFrozenReplicaNorSlowLoginsStopThePrimary() throws Exception {
    configure("synchronous: {replicas: 1}");
    startCluster();
    nodes.awaitSql(first, "SHOW synchronous_standby_names", "ANY 1 (\"i-12\")");

    nodes.freeze(second, agent(second));

    nodes.sql(first, "INSERT INTO t VALUES (1)");
    nodes.thaw(second, agent(second));
    talk(first).awaitMetric("ec2cluster_asynchronous_fallbacks_total", "", 1);
    agent(first).awaitOutput("commits are confirmed without one");

    nodes.awaitSql(first, "SHOW synchronous_standby_names", "ANY 1 (\"i-12\")");
    nodes.awaitSuccess(second, "failover");
    aPrimaryWhoseLoginsAreSlowIsNotKilled();
  }

  private void aPrimaryWhoseLoginsAreSlowIsNotKilled() throws IOException {
    String started = nodes.sql(first, "SELECT pg_postmaster_start_time()");
    nodes.sql(first, "ALTER SYSTEM SET pre_auth_delay = 8");
    nodes.sql(first, "SELECT pg_reload_conf()");

    // Each takes longer than a server may hang.
    nodes.sql(first, "SELECT 1");
    nodes.sql(first, "SELECT 1");

    assertThat(nodes.sql(first, "SELECT pg_postmaster_start_time()")).isEqualTo(started);
    assertThat(talk(second).metric("ec2cluster_takeovers_total", "")).isZero();
  }

  @Test
  void aReplicaWithDamagedDataGetsAFreshCopy() throws IOException {
    startCluster();
    talk(second).await("/replica", OK);
    // A server needs this empty folder only when it starts.
    Files.delete(second.folder().resolve("data").resolve("pg_notify"));

    nodes.kill(second);

    agent(second).awaitOutput("the replica does not start: its data is kept aside");
    agent(second).awaitOutput("postgres is a replica again");
    nodes.assertReplicates(first, List.of(second));
  }

  private void configure(String line) throws IOException {
    for (Node node : List.of(first, second)) {
      Files.writeString(
          node.folder().resolve("config.yaml"), "\n" + line + "\n", StandardOpenOption.APPEND);
    }
  }

  private void startCluster() {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    startAgent(first);
    startAgent(second);
    nodes.awaitSuccess(second, "failover");
    nodes.assertReplicates(first, List.of(second));
  }

  private void startAgent(Node node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  private ToolRun agent(Node node) {
    return Optional.ofNullable(agents.get(node)).orElseThrow();
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
