package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of an earlier version, which is upgraded node by node while it is written to, and has
 * or then gets {@code failover: automatic}. {@code .ci/earlier} builds that version, and {@code
 * ec2cluster.test.earlier} names the folder that holds it.
 */
@Tag("ci")
@Tag("earlier")
@EnabledIfSystemProperty(named = "ec2cluster.test.earlier", matches = ".+")
@Timeout(600)
class UpgradeUnderWritesIT {
  private static final Path EARLIER =
      Path.of(System.getProperty("ec2cluster.test.earlier", ""), "d3566c4c", "ec2cluster");
  private static final int OK = 200;

  private final int agentPort = LoopbackPorts.free();
  private final Map<Node, ToolRun> agents = new HashMap<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesGoOnAndAReplicaTakesOverOnceAllNodesAreArmed(boolean armed) throws Exception {
    String agent = "agent: {listen: \"127.0.0.NUMBER:%d\"}".formatted(agentPort);
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local().with("", agent))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      for (Node node : List.of(first, second)) {
        nodes.launcher(node, EARLIER);
        if (armed) {
          arm(node);
        }
        nodes.init(node).expect(0);
        agents.put(node, nodes.start(node, "agent"));
      }
      nodes.sql(first, SqlWriter.PREPARATION);
      nodes.assertReplicates(first, List.of(second));
      Optional<ProcessHandle> server = nodes.server(first.data());
      Writers writers = new Writers(nodes, List.of(first, second));
      try (writers) {
        for (Node node : List.of(second, first)) {
          if (armed) {
            // Also while the versions differ.
            nodes.awaitSuccess(second, "failover");
          }
          nodes.launcher(node, Tool.launcher());
          restartAgent(nodes, node);
          nodes.init(node).expect(0);
        }
        if (!armed) {
          for (Node node : List.of(second, first)) {
            arm(node);
            restartAgent(nodes, node);
          }
          moveToTheTable(nodes, first);
        }
        nodes.awaitSuccess(second, "failover");
        assertThat(nodes.server(first.data())).as("never restarted").isPresent().isEqualTo(server);
        nodes.awaitSql(first, "SHOW synchronous_standby_names", "ANY 1 (\"i-12\")");
        assertThat(nodes.awaitSuccess(second, "failover").toString())
            .contains("no confirmed commit would be lost");

        nodes.die(first, Optional.ofNullable(agents.get(first)).orElseThrow());

        writers.finish();
      }
      writers
          .assertOnePrimary()
          .assertNothingLost(second)
          .print("after an upgrade under writes", second);
      agents.put(first, nodes.start(first, "agent"));
      new AgentHttpClient(first.address(), agentPort).await("/replica", OK);
      nodes.assertReplicates(second, List.of(first));
    }
  }

  private static void moveToTheTable(PostgresNodes nodes, Node primary) {
    assertThat(nodes.run(primary, "status").expect(10).output()).contains("lease move --to table");
    nodes.awaitSuccess(primary, "lease", "move", "--to", "table");
  }

  @Test
  void anEarlierPrimaryHandsOverToAnUpgradedReplica() throws IOException {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      nodes.launcher(first, EARLIER);
      for (Node node : List.of(first, second)) {
        nodes.init(node).expect(0);
        agents.put(node, nodes.start(node, "agent"));
      }
      nodes.awaitSuccess(second, "failover");

      nodes.run(first, "handover").expect(0);

      nodes.assertReplicates(second, List.of(first));
    }
  }

  private static void arm(Node node) throws IOException {
    Files.writeString(
        node.folder().resolve("config.yaml"), "failover: automatic\n", StandardOpenOption.APPEND);
  }

  private void restartAgent(PostgresNodes nodes, Node node) throws InterruptedException {
    Process running = Optional.ofNullable(agents.get(node)).orElseThrow().process();
    running.destroy();
    running.waitFor();
    agents.put(node, nodes.start(node, "agent"));
  }
}
