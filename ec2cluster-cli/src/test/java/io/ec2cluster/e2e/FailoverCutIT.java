package io.ec2cluster.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.PostgresNodes.Node;
import io.ec2cluster.testing.LoopbackPorts;
import io.ec2cluster.testing.standin.InRotation;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code failover: automatic} while nodes reach neither Route 53 nor DynamoDB. */
@Tag("ci")
@InRotation
@Timeout(300)
@ExtendWith(MotoExtension.class)
class FailoverCutIT {
  private static final int OK = 200;

  /** Three times as long as a silent primary is waited for. */
  private static final long OUTAGE_MILLIS = TimeUnit.SECONDS.toMillis(30);

  private final int agentPort = LoopbackPorts.free();
  private final NodeLinks links = new NodeLinks();
  private AwsStage aws;

  @BeforeEach
  void startAws(MotoServer moto) {
    aws = new AwsStage(moto);
  }

  @AfterEach
  void end() throws IOException {
    links.close();
    aws.close();
  }

  @Test
  void anOutageStopsNobodyWhileTheAgentsReachEachOther() throws Exception {
    try (PostgresNodes nodes = nodes("127.0.0")) {
      List<Node> both = start(nodes, "127.0.0", 2);
      Node first = both.get(0);
      Optional<ProcessHandle> server = nodes.server(first.data());

      links.cut();
      Thread.sleep(OUTAGE_MILLIS);

      assertThat(nodes.server(first.data())).isPresent().isEqualTo(server);
      assertThat(nodes.isPrimary(both.get(1))).isFalse();
      links.mend();
      nodes.awaitSuccess(first, "failover");
      assertThat(nodes.run(first, "lease", "show").expect(0).toString()).contains("\"epoch\" : 1");
    }
  }

  @Test
  void aPrimaryThatIsCutOffStopsAndIsReplaced() throws IOException {
    // The agents listen elsewhere than the servers, so that a link can stand before one.
    try (PostgresNodes nodes = nodes("127.0.1")) {
      links.to("127.0.1.12", agentPort, "127.0.0.12");
      List<Node> both = start(nodes, "127.0.1", 1);
      SqlWriter old = nodes.writer("old", () -> Optional.of(both.get(0).address()));
      SqlWriter next = nodes.writer("next", () -> Optional.of(both.get(1).address()));
      try (old;
          next) {
        old.awaitProgress();
        links.cut();

        next.awaitProgress();
      }

      assertThat(old.acknowledged())
          .allMatch(row -> row.ended() - next.acknowledged().get(0).begun() < 0);
      links.mend();
      new AgentTalk("127.0.1.11", agentPort).await("/replica", OK);
      nodes.assertReplicates(both.get(1), List.of(both.get(0)));
    }
  }

  private PostgresNodes nodes(String agents) throws IOException {
    return new PostgresNodes(BackEnd.aws(aws).failingOver(agents, agentPort));
  }

  /**
   * Starts a primary with its replica.
   *
   * @param linked how many of them reach AWS by links that can be cut
   */
  private List<Node> start(PostgresNodes nodes, String agents, int linked) throws IOException {
    List<String> ids = aws.runInstances(2);
    Node first = nodes.node(11, ids.get(0), AwsStage.metadata());
    Node second = nodes.node(12, ids.get(1), AwsStage.metadata());
    Map<String, String> environment = links.toAws(aws);
    List.of(first, second).subList(0, linked).forEach(node -> nodes.environment(node, environment));
    nodes.run(first, "coordination", "create").expect(0);
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.sql(first, SqlWriter.PREPARATION);
    nodes.assertReplicates(first, List.of(second));
    for (Node node : List.of(first, second)) {
      ToolRun unused = nodes.start(node, "agent");
    }
    new AgentTalk(agents + ".12", agentPort).await("/replica", OK);
    nodes.awaitSuccess(second, "failover");
    return List.of(first, second);
  }
}
