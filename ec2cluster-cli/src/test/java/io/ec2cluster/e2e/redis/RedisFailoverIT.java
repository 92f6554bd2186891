package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.Sample;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code failover: automatic} with Redis: a killed server is replaced and comes back. */
@Tag("ci")
@Timeout(240)
class RedisFailoverIT {
  private static final Pattern FLOOR = Pattern.compile("floor=\\d+:(\\d+)");
  private static final int OK = 200;
  private static final int KILLED = 128 + 9;

  private final int agentPort = LoopbackPorts.free();

  @Test
  void aServerWithoutAWriteLeaseIsKeptDown() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = initialised(nodes, 11);
      ToolRun agent = nodes.start(first, "agent");
      Node second = nodeWithAgent(nodes, 12);
      nodes.awaitSuccess(second, "failover");

      agent.process().destroyForcibly().waitFor();
      talk(second).await("/primary", OK);

      assertThat(nodes.isRunning(first)).isFalse();
      assertThat(nodes.run(first, "lease", "check", "--start").exitCode()).isEqualTo(10);
      Process restarted = nodes.startPastEc2cluster(first);
      assertThat(restarted.waitFor(20, TimeUnit.SECONDS)).isTrue();
      assertThat(restarted.exitValue()).as("ended by SIGKILL").isEqualTo(KILLED);
    }
  }

  @Test
  void aReplicaThatHasSkippedAWriteLeavesTheTakeoverToAnother() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = initialised(nodes, 11);
      ToolRun agent = nodes.start(first, "agent");
      Node whole = nodeWithAgent(nodes, 13);
      nodes.awaitSuccess(whole, "failover");
      // Of two replicas at the same offset, this one would go first.
      Node skipping = nodeWithAgent(nodes, 12);
      talk(first).awaitMetric("ec2cluster_failover_candidates", "", 2);
      nodes.await(skipping, "OK", "CONFIG", "SET", "replica-read-only", "no");
      nodes.await(skipping, "OK", "SET", "counter", "no number");
      assertThat(nodes.ask(first, "INCR", "counter")).isEqualTo("1");
      nodes.await(whole, "1", "GET", "counter");

      nodes.die(first, agent);

      talk(whole).await("/primary", OK);
      assertThat(nodes.ask(whole, "GET", "counter")).isEqualTo("1");
      assertThat(nodes.run(skipping, "status").output()).contains("has skipped");
    }
  }

  /** The last save takes twice as long as a server may hang. */
  @Test
  void aSlowSaveInAStopIsNoHang() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodes.snapshotting(nodes.failingOver(nodes.node(11), agentPort));
      Node second = nodes.snapshotting(nodes.failingOver(nodes.node(12), agentPort));
      for (Node node : List.of(first, second)) {
        nodes.run(node, "init").expect(0);
        var _ = nodes.start(node, "agent");
      }
      nodes.awaitSuccess(second, "failover");
      for (int key = 0; key < 120; key++) {
        assertThat(nodes.ask(first, "SET", "k" + key, "v")).isEqualTo("OK");
      }
      nodes.await(second, "120", "DBSIZE");
      nodes.await(first, "OK", "CONFIG", "SET", "rdb-key-save-delay", "100000");

      nodes.stop(first);

      assertThat(first.folder().resolve("data.log")).content().endsWith("bye bye...\n");
      assertThat(nodes.isPrimary(second)).isFalse();
      nodes.run(first, "init").expect(0);
      assertThat(nodes.isPrimary(first)).isTrue();
      assertThat(nodes.ask(first, "DBSIZE")).isEqualTo("120");
    }
  }

  /** The new primary lacks what was written while it hung; the old one has that on its disk. */
  @ParameterizedTest(name = "brought back by {0}")
  @ValueSource(strings = {"agent", "init"})
  void whatOnlyTheOldPrimaryHadIsKeptAside(String command) throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = initialised(nodes, 11);
      ToolRun agent = nodes.start(first, "agent");
      Node second = nodeWithAgent(nodes, 12);
      nodes.assertReplicates(first, List.of(second));
      nodes.awaitSuccess(second, "failover");
      // From now on the heartbeat lease names the replica, whatever happens to its connection.
      agent.process().destroyForcibly().waitFor();
      ProcessHandle replica = nodes.server(second).orElseThrow();
      Signals.send("STOP", replica);
      assertThat(nodes.ask(first, "CLIENT", "KILL", "TYPE", "replica")).isEqualTo("1");
      assertThat(nodes.ask(first, "SET", "only", "here")).isEqualTo("OK");
      assertThat(nodes.ask(first, "SAVE")).isEqualTo("OK");
      nodes.die(first, agent);
      Signals.send("CONT", replica);

      talk(second).await("/primary", OK);
      ToolRun back = nodes.start(first, command);
      if (command.equals("agent")) {
        talk(first).awaitFitReplica();
      } else {
        assertThat(back.await().expect(0).steps("done")).contains("wait for the turn to copy");
      }

      nodes.assertReplicates(second, List.of(first));
      assertThat(nodes.ask(first, "GET", "only")).isEqualTo("(nil)");
      assertThat(nodes.run(first, "status").toString())
          .contains("keeps its old data in " + first.data());
      try (Stream<Path> files = Files.list(first.data())) {
        assertThat(files.map(Path::toString)).anyMatch(name -> name.contains(".ec2cluster-old-"));
      }
    }
  }

  @Test
  void aScriptThatNeverEndsIsAHang() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodeWithAgent(nodes, 11);
      Node second = nodeWithAgent(nodes, 12);
      nodes.awaitSuccess(second, "failover");

      var _ = nodes.ask(first, "EVAL", "while true do end", "0");

      talk(second).await("/primary", OK);
      talk(first).awaitFitReplica();
      assertThat(nodes.awaitSuccess(first, "failover").output()).contains("\"cause\" : \"hung\"");
    }
  }

  /** The handover makes the last successor a node that has had the other as its replica before. */
  @Test
  void aCrashedSuccessorWaitsForItsPredecessorOnlyOnceThatHasRejoined() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = initialised(nodes, 11);
      Node second = initialised(nodes, 12);
      ToolRun firstAgent = nodes.start(first, "agent");
      ToolRun secondAgent = nodes.start(second, "agent");
      nodes.awaitSuccess(second, "failover");
      nodes.run(first, "pool", "check").expect(0);
      nodes.run(first, "handover").expect(0);
      assertThat(nodes.ask(second, "SET", "key", "value")).isEqualTo("OK");
      nodes.await(first, "value", "GET", "key");
      nodes.awaitSuccess(first, "failover");
      nodes.die(second, secondAgent);
      firstAgent.awaitOutput("takeover: i-11 is the primary");

      nodes.die(first, firstAgent);
      firstAgent = nodes.start(first, "agent");

      talk(first).await("/primary", OK);
      assertThat(nodes.ask(first, "GET", "key")).isEqualTo("value");
      secondAgent = nodes.start(second, "agent");
      talk(second).awaitFitReplica();
      nodes.run(first, "pool", "check").expect(0);
      nodes.run(second, "pool", "leave", "--allow-empty").expect(0);
      nodes.die(first, firstAgent);
      nodes.die(second, secondAgent);
      assertThat(nodes.run(first, "init").expect(3).toString())
          .contains("has not said what it has. Bring the replicas back");
    }
  }

  /** Its memory has the only copy of the last writes, and nobody could take over from it. */
  @Test
  void theOnlySuccessorIsNotKilledWhileItsAgentIsSilent() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodes.failingOver(nodes.node(11), agentPort);
      Node second = nodes.failingOver(nodes.node(12), agentPort);
      Files.writeString(
          second.folder().resolve("config.yaml"),
          "hooks: {before-publish: [sleep, '10']}\n",
          StandardOpenOption.APPEND);
      nodes.run(first, "init").expect(0);
      nodes.run(second, "init").expect(0);
      ToolRun primary = nodes.start(first, "agent");
      ToolRun successor = nodes.start(second, "agent");
      nodes.awaitSuccess(second, "failover");
      nodes.die(first, primary);
      successor.awaitOutput("done: promote redis");
      talk(second).awaitGrowth("ec2cluster_heartbeats_total", "done", 1);

      Signals.freeze(successor.process().toHandle());
      // Longer than a write lease.
      TimeUnit.SECONDS.sleep(11);
      Signals.send("CONT", successor.process().toHandle());

      assertThat(nodes.isRunning(second)).isTrue();
      successor.awaitOutput("takeover: i-12 is the primary");
    }
  }

  @Test
  void aPrimaryThatCannotSaveIsReplaced() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodeWithAgent(nodes, 11);
      Node second = nodeWithAgent(nodes, 12);
      nodes.awaitSuccess(second, "failover");
      assertThat(nodes.ask(first, "SET", "key", "value")).isEqualTo("OK");

      // No file can be renamed to a folder's name.
      Files.deleteIfExists(first.data().resolve("dump.rdb"));
      Files.createDirectory(first.data().resolve("dump.rdb"));
      var _ = nodes.ask(first, "BGSAVE");

      talk(second).await("/primary", OK);
      assertThat(nodes.ask(second, "GET", "key")).isEqualTo("value");
      nodes.awaitSuccess(second, "lease", "check");
      Files.deleteIfExists(first.data().resolve("dump.rdb"));
      assertThat(nodes.awaitSuccess(second, "failover").output())
          .contains("\"cause\" : \"disk-error\"");
    }
  }

  static List<Boolean> lags() {
    return Sample.oneOf(List.of(false, true));
  }

  /** The replica's agent is down during the crash, so that the replica is no candidate. */
  @ParameterizedTest(name = "further behind than failover-lag: {0}")
  @MethodSource("lags")
  void aCrashedPrimaryOffersItsRoleToAReplicaThatHasMoreThanItsFiles(boolean behind)
      throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = nodes.failingOver(nodes.node(11), agentPort);
      Node second = nodes.failingOver(nodes.node(12), agentPort);
      Files.writeString(
          first.folder().resolve("config.yaml"), "failover-lag: 1kB\n", StandardOpenOption.APPEND);
      nodes.run(first, "init").expect(0);
      nodes.run(second, "init").expect(0);
      ToolRun agent = nodes.start(first, "agent");
      assertThat(nodes.ask(first, "SET", "saved", "key")).isEqualTo("OK");
      assertThat(nodes.ask(first, "SAVE")).isEqualTo("OK");
      assertThat(nodes.ask(first, "SET", "later", "key")).isEqualTo("OK");
      nodes.await(second, "key", "GET", "later");
      ProcessHandle replica = nodes.server(second).orElseThrow();
      if (behind) {
        Signals.send("STOP", replica);
        assertThat(nodes.ask(first, "CLIENT", "KILL", "TYPE", "replica")).isEqualTo("1");
        assertThat(nodes.ask(first, "SET", "large", "x".repeat(4000))).isEqualTo("OK");
      }
      talk(first).await("/primary", OK);
      Eventually.holds(() -> assertThat(floor(nodes)).isGreaterThanOrEqualTo(behind ? 3000 : 0));

      nodes.server(first).orElseThrow().destroyForcibly();
      Signals.send("CONT", replica);

      if (behind) {
        agent.awaitOutput("lacks writes that the primary had at its last heartbeat");
        assertThat(nodes.run(first, "status").toString()).contains("'ec2cluster promote' on i-12");
        assertThat(nodes.run(first, "lease", "show").output()).contains("\"published\"");
      } else {
        agent.awaitOutput("is asked to take over");
        var _ = nodes.start(second, "agent");
        talk(second).await("/primary", OK);
        talk(first).awaitFitReplica();
        nodes.await(first, "key", "GET", "later");
      }
    }
  }

  /** The offset that the stored heartbeat demands of a successor; -1 if it demands none. */
  private static long floor(RedisNodes nodes) {
    try (Stream<Path> records = Files.list(nodes.folder().resolve("cloud/records"))) {
      return records
          .filter(file -> file.toString().endsWith(".record"))
          .flatMap(file -> FLOOR.matcher(OwnedFiles.read(file)).results())
          .mapToLong(found -> Long.parseLong(found.group(1)))
          .findFirst()
          .orElse(-1);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private Node nodeWithAgent(RedisNodes nodes, int number) throws IOException {
    Node node = initialised(nodes, number);
    var _ = nodes.start(node, "agent");
    return node;
  }

  private Node initialised(RedisNodes nodes, int number) throws IOException {
    Node node = nodes.failingOver(nodes.node(number), agentPort);
    nodes.run(node, "init").expect(0);
    return node;
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
