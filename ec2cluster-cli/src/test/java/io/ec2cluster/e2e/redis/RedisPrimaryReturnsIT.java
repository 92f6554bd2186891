package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An old copy of the table, and a death while failover is paused. */
@Tag("ci")
@Timeout(240)
class RedisPrimaryReturnsIT {
  private static final int OK = 200;

  private final int agentPort = LoopbackPorts.free();

  @Test
  void aReplicaTakesOverAfterThePauseAndOutlastsTheItemOfBefore() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodes.failingOver(nodes.node(11), agentPort);
      Node second = nodes.failingOver(nodes.node(12), agentPort);
      nodes.run(first, "init").expect(0);
      nodes.run(second, "init").expect(0);
      Path item = item(nodes);
      String unpaused = lease(item);
      nodes.run(second, "failover", "resume").expect(0);
      assertThat(lease(item)).as("without a pause, resume writes nothing").isEqualTo(unpaused);

      ToolRun agent = nodes.start(first, "agent");
      ToolRun successor = nodes.start(second, "agent");
      nodes.awaitSuccess(second, "failover");

      Path copy = Files.copy(item, nodes.folder().resolve("copy"));

      nodes.run(first, "failover", "pause").expect(0);
      assertThat(nodes.ask(first, "SET", "paused", "kept")).isEqualTo("OK");
      nodes.await(second, "kept", "GET", "paused");
      nodes.die(first, agent);
      assertThat(nodes.run(second, "failover", "resume").expect(0).toString())
          .contains("takes over in about");

      new AgentHttpClient(second.address(), agentPort).await("/primary", OK);
      assertThat(nodes.ask(second, "GET", "paused")).isEqualTo("kept");

      Eventually.holds(() ->
          assertThat(nodes.run(second, "lease", "show").output())
              .contains("\"published\"", "\"changesBehind\" : 0")
              .doesNotContain("\"claimed\""));
      // Right after a heartbeat, so that none overwrites the copy unseen.
      String last = lease(item);
      Eventually.holds(() -> assertThat(lease(item)).isNotEqualTo(last));
      Files.move(copy, item, StandardCopyOption.ATOMIC_MOVE);

      successor.awaitOutput("the current one is written back");
      nodes.run(second, "lease", "check").expect(0);
      assertThat(nodes.ask(second, "SET", "later", "too")).isEqualTo("OK");
    }
  }

  private static String lease(Path item) {
    String text = OwnedFiles.read(item);
    return text.substring(text.indexOf('|'), text.lastIndexOf('|'));
  }

  private static Path item(RedisNodes nodes) throws IOException {
    try (Stream<Path> records = Files.list(nodes.folder().resolve("cloud/records"))) {
      return records
          .filter(file -> file.toString().endsWith(".record"))
          .filter(file -> OwnedFiles.read(file).contains("authority "))
          .findFirst()
          .orElseThrow();
    }
  }
}
