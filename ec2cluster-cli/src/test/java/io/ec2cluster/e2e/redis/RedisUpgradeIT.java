package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A cluster of the promised version, which is upgraded node by node. {@code .ci/earlier} builds
 * that version, and {@code ec2cluster.test.earlier} names the folder that holds it.
 */
@Tag("ci")
@Tag("earlier")
@EnabledIfSystemProperty(named = "ec2cluster.test.earlier", matches = ".+")
@Timeout(300)
class RedisUpgradeIT {
  private static final Path EARLIER =
      Path.of(System.getProperty("ec2cluster.test.earlier", ""), "d3566c4c", "ec2cluster");

  private final int agentPort = LoopbackPorts.free();
  private final Map<Node, ToolRun> agents = new HashMap<>();

  @Test
  void writesGoOnThroughAnUpgradeAndOutlastTheDeathOfAllNodes() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = earlier(nodes, nodes.failingOver(nodes.node(11), agentPort));
      Node second = earlier(nodes, nodes.failingOver(nodes.node(12), agentPort));
      List<Node> all = List.of(first, second);
      all.forEach(node -> agents.put(node, nodes.start(node, "agent")));
      nodes.awaitSuccess(second, "failover");
      AtomicBoolean writing = new AtomicBoolean(true);
      CompletableFuture<Integer> written =
          CompletableFuture.supplyAsync(
              () -> write(nodes, first, writing), Thread.ofPlatform()::start);

      try {
        upgrade(nodes, second);
        nodes.run(second, "init").expect(0);
        assertThat(isLogging(nodes, second)).isTrue();
        // Here nobody runs init.
        upgrade(nodes, first);
        Eventually.holds(() -> assertThat(isLogging(nodes, first)).isTrue());
        nodes.awaitSuccess(second, "failover");
      } finally {
        writing.set(false);
      }
      String keys = String.valueOf(written.join());
      nodes.await(second, keys, "DBSIZE");
      all.forEach(node -> awaitFlush(nodes, node));
      agents.forEach(nodes::die);

      all.forEach(node -> nodes.start(node, "agent"));
      all.forEach(node -> nodes.start(node, "init"));
      Eventually.holds(() -> assertThat(all).anyMatch(nodes::isPrimary));
      all.forEach(node -> nodes.await(node, keys, "DBSIZE"));
    }
  }

  @Test
  void firstStartAfterTheUpgradeHasTheKeysOfTheCrashedServer() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node node = earlier(nodes, nodes.node(11));
      assertThat(nodes.ask(node, "SET", "before", "1")).isEqualTo("OK");
      awaitFlush(nodes, node);
      nodes.launcher(node, Tool.launcher());

      nodes.kill(node);
      assertThat(nodes.run(node, "init").expect(0).toString()).doesNotContain("last worked");
      assertThat(nodes.ask(node, "SET", "after", "1")).isEqualTo("OK");
      awaitFlush(nodes, node);
      nodes.kill(node);
      nodes.run(node, "init").expect(0);

      assertThat(nodes.ask(node, "DBSIZE")).isEqualTo("2");
    }
  }

  @Test
  void roleIsHandedToTheEarlierVersionAndBack() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodes.node(11);
      nodes.run(first, "init").expect(0);
      Node second = earlier(nodes, nodes.node(12));
      assertThat(nodes.ask(first, "SET", "kept", "yes")).isEqualTo("OK");

      handOver(nodes, first, second);
      handOver(nodes, second, first);

      assertThat(nodes.ask(first, "GET", "kept")).isEqualTo("yes");
    }
  }

  private static void handOver(RedisNodes nodes, Node from, Node to) {
    ToolRun waiting = nodes.start(to, "promote", "--await-offer", "2m");
    nodes.run(from, "handover", "--to", to.id(), "--candidate-waits").expect(0);
    waiting.await().expect(0);
    nodes.assertReplicates(to, List.of(from));
  }

  private static Node earlier(RedisNodes nodes, Node node) {
    nodes.launcher(node, EARLIER);
    nodes.run(node, "init").expect(0);
    return node;
  }

  private void upgrade(RedisNodes nodes, Node node) throws InterruptedException {
    nodes.launcher(node, Tool.launcher());
    Process running = Objects.requireNonNull(agents.get(node)).process();
    running.destroy();
    running.waitFor();
    agents.put(node, nodes.start(node, "agent"));
  }

  /** Returns the number of keys. A write that fails, fails the test. */
  private static int write(RedisNodes nodes, Node primary, AtomicBoolean writing) {
    int keys = 0;
    try (RedisConnection talk =
        new RedisConnection(primary.address(), nodes.port(), Duration.ofSeconds(10))) {
      while (writing.get()) {
        assertThat(talk.ask("SET", "key" + ++keys, "value")).isEqualTo("OK");
        // Paces the writer by the replica.
        assertThat(talk.ask("WAIT", "1", "5000")).isEqualTo("1");
      }
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
    return keys;
  }

  private static boolean isLogging(RedisNodes nodes, Node node) {
    String info = nodes.ask(node, "INFO", "persistence");
    return Stream.of("aof_enabled:1", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0")
        .allMatch(info::contains);
  }

  private static void awaitFlush(RedisNodes nodes, Node node) {
    Eventually.holds(
        () -> assertThat(nodes.ask(node, "INFO", "persistence")).contains("aof_buffer_length:0"));
  }
}
