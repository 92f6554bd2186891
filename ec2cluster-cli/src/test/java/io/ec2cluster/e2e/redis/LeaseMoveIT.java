package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.AwsFixture;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.Route53Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Format 2 with real servers: to the table, through an outage of Route 53, and back. */
@Tag("ci")
@Timeout(300)
@ExtendWith(MotoExtension.class)
class LeaseMoveIT {
  private static final int OK = 200;

  private final int agentPort = LoopbackPorts.free();

  @Test
  void aMovedClusterFailsOverWithoutRoute53(MotoServer moto) throws IOException {
    try (AwsFixture aws = new AwsFixture(moto);
        RedisNodes nodes = new RedisNodes(aws.environment())) {
      List<String> ids = aws.runInstances(2);
      Node first = configured(nodes, 11, ids.get(0));
      Node second = configured(nodes, 12, ids.get(1));
      nodes.run(first, "coordination", "create").expect(0);
      nodes.run(first, "init").expect(0);
      ToolRun agent = nodes.start(first, "agent");
      nodes.run(second, "init").expect(0);
      var _ = nodes.start(second, "agent");
      nodes.awaitSuccess(second, "failover");

      assertThat(nodes.run(second, "status").output())
          .contains("\"format\" : 2")
          .doesNotContain("lease move");
      moveUnderWrites(nodes, first, "zone");
      assertThat(nodes.run(second, "status").output()).contains("lease move --to table");
      moveUnderWrites(nodes, first, "table");
      assertThat(aws.zone().contents().toString()).contains("\"v=2\"");
      nodes.assertReplicates(first, List.of(second));
      nodes.awaitSuccess(second, "failover");

      aws.route53().faults().random(new Random(1), 100, Route53Fault.UNAVAILABLE);
      nodes.die(first, agent);
      talk(second).await("/primary", OK);
      nodes.run(first, "init").expect(0);
      nodes.assertReplicates(second, List.of(first));
      Eventually.holds(() ->
          assertThat(nodes.run(first, "status").output())
              .contains("\"format\" : 2")
              .containsPattern("\"problem\" : \".*Route 53"));
      assertThat(targets(aws, "primary")).containsExactly(first.address());

      aws.route53().faults().clear();
      Eventually.holds(() -> assertThat(targets(aws, "primary")).containsExactly(second.address()));
      assertThat(targets(aws, "replica")).contains(first.address());

      moveUnderWrites(nodes, second, "zone");
      Eventually.holds(() ->
          assertThat(aws.zone().contents().toString())
              .contains("\"v=1\"")
              .doesNotContain("\"token="));
      assertThat(nodes.run(first, "lease", "show").output()).contains("\"format\" : 1");
    }
  }

  @Test
  void theMirrorLeadsToTheTableUntilThatIsDeleted(MotoServer moto) throws IOException {
    try (AwsFixture aws = new AwsFixture(moto);
        RedisNodes nodes = new RedisNodes(aws.environment());
        DynamoDbClient tables = aws.client(DynamoDbClient.builder())) {
      List<String> ids = aws.runInstances(3);
      Node first = configured(nodes, 11, ids.get(0));
      Node withoutTable = nodes.node(12, ids.get(1));
      Node ofNewStack = nodes.failingOver(nodes.node(13, ids.get(2)), agentPort);
      nodes.run(first, "coordination", "create").expect(0);
      nodes.run(first, "init").expect(0);

      assertThat(nodes.run(withoutTable, "lease", "show").expect(0).output())
          .contains("move-" + agentPort, ids.get(0));
      assertThat(nodes.run(ofNewStack, "init").expect(2).output())
          .contains("set coordination.table");
      nodes.run(ofNewStack, "lease", "move", "--to", "zone", "--force").expect(2);

      tables.deleteTable(request -> request.tableName("move-" + agentPort));

      for (String command : List.of("init", "status")) {
        assertThat(nodes.run(ofNewStack, command).expect(5).output()).contains("--to zone --force");
      }
      nodes.run(ofNewStack, "lease", "move", "--to", "zone", "--force").expect(3);
      aws.terminate(first.id());
      nodes.run(ofNewStack, "lease", "move", "--to", "zone", "--force").expect(0);
      assertThat(nodes.run(ofNewStack, "lease", "show").expect(0).output())
          .contains("\"format\" : 1", ids.get(0));
    }
  }

  @Test
  void aClusterWhoseTableIsMissingIsFoundedInTheZone(MotoServer moto) throws IOException {
    try (AwsFixture aws = new AwsFixture(moto);
        RedisNodes nodes = new RedisNodes(aws.environment())) {
      Node first = configured(nodes, 11, aws.runInstances(1).get(0));

      assertThat(nodes.run(first, "init").expect(0).output())
          .contains("stays in Route 53", "coordination create");

      assertThat(aws.zone().contents().toString()).contains("\"v=1\"", "state=published");
    }
  }

  @Test
  void theHookAfterPublishFindsTheName(MotoServer moto) throws IOException {
    try (AwsFixture aws = new AwsFixture(moto);
        RedisNodes nodes = new RedisNodes(aws.environment())) {
      Node first = configured(nodes, 11, aws.runInstances(1).get(0));
      Path mark = first.folder().resolve("published");
      Files.writeString(
          first.folder().resolve("config.yaml"),
          "hooks: {after-publish: [touch, %s]}\n".formatted(mark),
          StandardOpenOption.APPEND);
      nodes.run(first, "coordination", "create").expect(0);
      aws.route53().faults().delay(Duration.ofMillis(300));

      ToolRun init = nodes.start(first, "init");

      Eventually.holds(() -> assertThat(mark).exists());
      assertThat(targets(aws, "primary")).containsExactly(first.address());
      init.await().expect(0);
    }
  }

  private void moveUnderWrites(RedisNodes nodes, Node primary, String to) throws IOException {
    ToolRun move = nodes.start(primary, "lease", "move", "--to", to);
    while (move.process().isAlive()) {
      assertThat(nodes.ask(primary, "SET", "moving", to)).isEqualTo("OK");
      assertThat(talk(primary).status("/primary")).isEqualTo(OK);
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));
    }
    move.await().expect(0);
  }

  /** The zone is given by its name, so that its id has to come from the state directory. */
  private Node configured(RedisNodes nodes, int number, String id) throws IOException {
    Node node = nodes.failingOver(nodes.node(number, id), agentPort);
    Path file = node.folder().resolve("config.yaml");
    Files.writeString(
        file,
        Files.readString(file).replace("zone-id: Z1", "zone: example.com")
            + "coordination: {table: move-"
            + agentPort
            + "}\n");
    return node;
  }

  private static List<String> targets(AwsFixture aws, String label) {
    return aws.zone().contents(DnsName.of(label + ".maindb.example.com")).stream()
        .flatMap(set -> set.target().stream())
        .toList();
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
