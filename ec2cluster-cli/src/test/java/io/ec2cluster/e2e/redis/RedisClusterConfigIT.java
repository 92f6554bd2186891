package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A pair without automatic failover gets a store, and is changed through it. */
@Tag("ci")
@Timeout(600)
class RedisClusterConfigIT {
  private static Path file(Node node) {
    return node.folder().resolve("config.yaml");
  }

  private static void edit(Node node, String old, String text) throws IOException {
    assertThat(file(node)).content().contains(old);
    Files.writeString(file(node), Files.readString(file(node)).replace(old, text));
  }

  @Test
  void theLocalKeysMoveAndTheStoreTurnsFailoverOn() throws IOException {
    int agentPort = LoopbackPorts.free();
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      List<Node> both = List.of(first, second);
      for (Node node : both) {
        edit(
            node,
            "dns:",
            "agent: {listen: \"%s:%d\"} # kept\ndns:\n  replica-ttl: 1s"
                .formatted(node.address(), agentPort));
        nodes.run(node, "init").expect(0);
        nodes.start(node, "agent").awaitOutput("runs as");
      }
      String store = Files.createDirectory(nodes.folder().resolve("store")).toString();
      assertThat(nodes.run(first, "config", "get").expect(2).output()).contains("config move");

      edit(second, "delay: \"0\"", "delay: \"1\"");
      assertThat(nodes.run(first, "config", "move", "--to", store).expect(3).text("message"))
          .contains("on i-12", "- redis.settings.repl-diskless-sync-delay: 1", "--force");
      edit(second, "delay: \"1\"", "delay: \"0\"");
      nodes.run(first, "config", "move", "--to", store).expect(0);
      for (Node node : both) {
        assertThat(file(node)).content().contains(store).doesNotContain("repl-diskless");
        assertThat(Path.of(file(node) + ".before-move")).content().contains("# kept");
        new AgentHttpClient(node.address(), agentPort).await("/health", 200);
      }
      Eventually.holds(() ->
          assertThat(nodes.run(second, "status").output().split("\"configVersion\" : 1", -1))
              .hasSize(3));

      Path next = nodes.folder().resolve("cluster.yaml");
      String settings =
          "redis: {settings: {repl-diskless-sync-delay: 0, tcp-backlog: 300, hz: 20}}\n";
      Files.writeString(next, settings);
      assertThat(nodes.run(second, "config", "apply", next.toString()).expect(0).steps("done"))
          .containsSubsequence(
              "try it on i-12", "restart i-12 as a trial", "restart i-11 in place");
      both.forEach(
          node -> assertThat(nodes.ask(node, "INFO", "server")).contains("configured_hz:20"));

      Files.writeString(next, settings + "failover: automatic\n");
      nodes.run(second, "config", "apply", next.toString()).expect(0);
      nodes.awaitSuccess(first, "lease", "move", "--to", "table");
      nodes.awaitSuccess(first, "failover");
      nodes.assertReplicates(first, List.of(second));
    }
  }
}
