package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code failover: automatic} finds a primary when no Redis server is in good shape. */
@Tag("ci")
@Timeout(300)
class RedisHealingIT {
  private static final int OK = 200;

  private final int agentPort = LoopbackPorts.free();
  private final List<ToolRun> agents = new ArrayList<>();

  static List<Arguments> files() {
    return Sample.oneOf(
        List.of(
            Arguments.of("yes", "yes", 0, "3"),
            Arguments.of("no", "no", 1, "2"),
            Arguments.of("no", "yes", 1, "3")));
  }

  /** Every node has saved the first key, only the second node the next one, and none the last. */
  @ParameterizedTest(name = "appendonly {0} on the primary and {1} on the replicas")
  @MethodSource("files")
  void afterAllHaveCrashedTheBestFilesGoOn(String first, String second, int best, String keys)
      throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      List<Node> all = start(nodes, first, second);
      write(nodes, all, "saved");
      all.forEach(node -> nodes.await(node, "OK", "SAVE"));
      write(nodes, all, "saved by the replica");
      nodes.await(all.get(1), "OK", "SAVE");
      write(nodes, all, "last");
      awaitHeartbeats(all.get(0));

      crash(nodes, all);

      nodes.await(awaitPrimary(all.get(best)), keys, "DBSIZE");
      talk(all.get(1 - best)).awaitFitReplica();
      nodes.assertReplicates(all.get(best), List.of(all.get(1 - best)));
    }
  }

  @Test
  void aPrimaryThatStartsBelowItsLastHeartbeatLogsTheLoss() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      List<Node> all = start(nodes, "no", "no");
      write(nodes, all, "saved");
      nodes.await(all.get(1), "OK", "SAVE");
      nodes.await(all.get(0), "OK", "SAVE");
      write(nodes, all, "last");
      awaitHeartbeats(all.get(0));

      crash(nodes, all);

      agents.get(0).awaitOutput("DATA LOSS: this primary starts at offset");
      nodes.await(all.get(0), "1", "DBSIZE");
    }
  }

  @Test
  void aPrimaryThatCannotLoadItsFilesYieldsToAReplica() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      List<Node> all = start(nodes, "yes", "yes");
      write(nodes, all, "key");
      awaitHeartbeats(all.get(0));

      crash(nodes, all);
      try (Stream<Path> files = Files.walk(all.get(0).folder())) {
        for (Path log : files.filter(file -> file.toString().endsWith(".incr.aof")).toList()) {
          Files.writeString(log, "\0\0\0*1\r\n$4\r\nPING\r\n", StandardOpenOption.APPEND);
        }
      }

      nodes.await(awaitPrimary(all.get(1)), "1", "DBSIZE");
      talk(all.get(0)).awaitFitReplica();
      nodes.assertReplicates(all.get(1), List.of(all.get(0)));
    }
  }

  @Test
  void aCandidateAtMaxclientsTakesOver() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      List<Node> all = start(nodes, "no", "no");
      Node second = all.get(1);
      write(nodes, all, "key");
      try (RedisConnection client =
          new RedisConnection(second.address(), nodes.port(), Duration.ofSeconds(10))) {
        assertThat(client.ask("CONFIG", "SET", "maxclients", "1")).isEqualTo("OK");

        nodes.die(all.get(0), agents.get(0));

        agents.get(1).awaitOutput("takeover: i-12 is the primary");
        assertThat(client.ask("SET", "written", "1")).isEqualTo("OK");
        assertThat(nodes.ask(second, "PING")).isNotEqualTo("PONG");
      }
    }
  }

  private List<Node> start(RedisNodes nodes, String... appendOnly) throws IOException {
    List<Node> all = new ArrayList<>();
    for (String value : appendOnly) {
      Node node = nodes.failingOver(nodes.node(11 + all.size()), agentPort);
      Path file = node.folder().resolve("config.yaml");
      Files.writeString(
          file,
          Files.readString(file)
              .replace("settings: {", "settings: {appendonly: \"" + value + "\", "));
      nodes.run(node, "init").expect(0);
      agents.add(nodes.start(node, "agent"));
      all.add(node);
    }
    nodes.awaitSuccess(all.get(1), "failover");
    return all;
  }

  private static void write(RedisNodes nodes, List<Node> all, String key) {
    assertThat(nodes.ask(all.get(0), "SET", key, "1")).isEqualTo("OK");
    all.forEach(node -> nodes.await(node, "1", "GET", key));
  }

  /** Enough for one of them to record the last write. */
  private void awaitHeartbeats(Node primary) throws IOException {
    talk(primary).awaitGrowth("ec2cluster_heartbeats_total", "done", 3);
  }

  private static void crash(RedisNodes nodes, List<Node> all) {
    List<ProcessHandle> servers =
        all.stream().map(node -> nodes.server(node).orElseThrow()).toList();
    servers.forEach(ProcessHandle::destroyForcibly);
    servers.forEach(server -> server.onExit().join());
  }

  /** The old primary's agent answers from its last sample at first. */
  private Node awaitPrimary(Node node) {
    agents.get(0).awaitOutput("the agent tries to start it");
    talk(node).await("/primary", OK);
    return node;
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
