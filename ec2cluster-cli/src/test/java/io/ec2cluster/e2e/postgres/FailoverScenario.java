package io.ec2cluster.e2e.postgres;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;

/** Nodes with {@code failover: automatic} and their agents. */
abstract class FailoverScenario {
  static final int OK = 200;
  static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 2);

  /** How long a thawed server may accept writes, with room for a busy machine. */
  static final Duration THAW = Duration.ofSeconds(2);

  final int agentPort = LoopbackPorts.free();
  final Map<Node, ToolRun> agents = new LinkedHashMap<>();
  PostgresNodes nodes;
  Node first;
  Node second;

  FailoverScenario() throws IOException {
    nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
    first = nodes.node(11);
    second = nodes.node(12);
  }

  void use(BackEnd backEnd) throws IOException {
    nodes.close();
    nodes = new PostgresNodes(backEnd);
    first = nodes.node(11);
    second = nodes.node(12);
  }

  /** The role record is read as seldom as on AWS. */
  void readTheRecordSeldom(String... more) throws IOException {
    String agent = "agent: {listen: \"127.0.0.NUMBER:%d\", record-every: 30s}".formatted(agentPort);
    use(BackEnd.local().with("", "failover: automatic\n" + agent + "\n" + String.join("\n", more)));
  }

  void swap() {
    Node old = first;
    first = second;
    second = old;
  }

  void startCluster() {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.sql(first, SqlWriter.PREPARATION);
    nodes.assertReplicates(first, List.of(second));
    startAgent(first);
    startAgent(second);
    awaitSuccessor(second);
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    nodes.close();
  }

  /** Waits until commits wait for one of these, each of which could take over. */
  void awaitSynchronous(Node primary, List<Node> replicas) {
    String names =
        replicas.stream().map(node -> '"' + node.id() + '"').sorted().collect(joining(", "));
    String wanted = "ANY 1 (" + names + ")";
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!nodes.sql(primary, "SHOW synchronous_standby_names").strip().equals(wanted)) {
      assertThat(System.nanoTime() - end).as("commits wait for " + names).isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
    assertThat(nodes.awaitSuccess(primary, "failover").toString())
        .contains("no confirmed commit would be lost");
  }

  void die(Node node) {
    nodes.die(node, Optional.ofNullable(agents.get(node)).orElseThrow());
  }

  void assertCameBack() throws IOException {
    talk(first).await("/replica", OK);
    nodes.assertReplicates(second, List.of(first));
    awaitSuccessor(first);
  }

  Process agent(Node node) {
    return Optional.ofNullable(agents.get(node)).orElseThrow().process();
  }

  void startAgent(Node node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  void awaitSuccessor(Node successor) {
    assertThat(nodes.awaitSuccess(successor, "failover").toString())
        .contains(successor.id() + " would take over");
  }

  AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
