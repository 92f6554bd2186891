package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A successor's server crashes before it is in DNS, and no other node takes over at once. These
 * cases show what Redis makes of each kind of files; {@code AgentSimulationTest} has the orders of
 * crashes.
 */
@Tag("ci")
@Timeout(480)
class RedisInterruptedTakeoverIT {
  private static final int OK = 200;
  private static final String PROMOTED = "before-publish";
  private static final String NOT_RESUMED = "interrupted promotion: ";
  private static final String REFUSAL = "this node began to take over, and";

  private final int agentPort = LoopbackPorts.free();
  private final Map<Node, ToolRun> agents = new HashMap<>();
  private final RedisNodes nodes;
  private final Node old;
  private final Node successor;
  private final Node other;

  /** Until the fault, the successor's hook creates this file, and fails when it is gone. */
  private final Path held;

  enum Disk {
    APPEND_ONLY,
    OLD_SNAPSHOT,
    NO_KEYS
  }

  enum Fault {
    SERVER,
    MACHINE,
    /** The init system starts the server again, as it does for a replica. */
    REBOOT
  }

  RedisInterruptedTakeoverIT() throws IOException {
    nodes = new RedisNodes();
    old = nodes.failingOver(nodes.node(11), agentPort);
    successor = nodes.failingOver(nodes.node(12), agentPort);
    other = nodes.failingOver(nodes.node(13), agentPort);
    held = nodes.folder().resolve("held");
  }

  @AfterEach
  void close() throws IOException {
    nodes.close();
  }

  static List<Arguments> beforeALateCandidate() {
    return Sample.oneOf(
        List.of(
            Arguments.of(Disk.APPEND_ONLY, PROMOTED, Fault.SERVER),
            Arguments.of(Disk.NO_KEYS, PROMOTED, Fault.MACHINE),
            Arguments.of(Disk.APPEND_ONLY, "before-promote", Fault.REBOOT)));
  }

  @ParameterizedTest(name = "{0}, {1}, {2}")
  @MethodSource("beforeALateCandidate")
  void aCandidateThatComesLateStillTakesOver(Disk disk, String hook, Fault fault) throws Exception {
    create(disk, hook, List.of(successor, other));
    startAgent(other);
    talk(old).awaitMetric("ec2cluster_failover_candidates", "", 2);
    nodes.die(old, agent(old));
    agent(other).process().destroyForcibly();

    interrupt(fault).awaitOutput(NOT_RESUMED);
    startAgent(other);

    assertHeals(other, "value", List.of(successor));
    agent(other).awaitOutput("takeover: i-13 is the primary");
  }

  static List<Arguments> beforeAnOffer() {
    return Sample.oneOf(
        List.of(
            Arguments.of(Disk.OLD_SNAPSHOT, Fault.SERVER),
            Arguments.of(Disk.APPEND_ONLY, Fault.MACHINE)));
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("beforeAnOffer")
  void aReplicaThatWasNoCandidateIsOfferedTheRole(Disk disk, Fault fault) throws Exception {
    create(disk, PROMOTED, List.of(successor, other));
    nodes.die(old, agent(old));

    interrupt(fault).awaitOutput(REFUSAL);
    startAgent(other);

    agent(successor).awaitOutput("is asked to take over");
    assertHeals(other, "value", List.of(successor));
  }

  /** For a minute, the other replica reports its link to the frozen primary as up. */
  @Test
  void newerWritesAreKeptAlthoughTheReplicaHasNotNoticedItsSilentPrimary() throws Exception {
    create(Disk.APPEND_ONLY, PROMOTED, List.of(successor, other));
    nodes.freeze(old, agent(old));
    awaitHook();
    nodes.await(successor, "OK", "SET", "key", "newer");

    interrupt(Fault.SERVER).awaitOutput(REFUSAL);
    assertThat(nodes.ask(other, "INFO", "replication")).contains("master_link_status:up");
    startAgent(other);

    agent(successor).awaitOutput("takeover: i-12 is the primary");
    nodes.die(old, agent(old));
    assertHeals(successor, "newer", List.of(other));
  }

  @Test
  void theOnlySuccessorGoesOnWithItsAppendOnlyFiles() throws Exception {
    create(Disk.APPEND_ONLY, PROMOTED, List.of(successor));
    nodes.die(old, agent(old));

    interrupt(Fault.MACHINE).awaitOutput("the agent continues it");

    assertHeals(successor, "value", List.of());
  }

  @Test
  void theFormerPrimaryReturnsIfItsOnlySuccessorWasNeverPromoted() throws Exception {
    create(Disk.OLD_SNAPSHOT, "before-promote", List.of(successor));
    assertThat(nodes.ask(old, "SAVE")).isEqualTo("OK");
    nodes.die(old, agent(old));

    interrupt(Fault.REBOOT).awaitOutput(REFUSAL);
    startAgent(old);

    assertServes(old, "value", List.of(successor));
  }

  static List<Boolean> ways() {
    return Sample.oneOf(List.of(false, true));
  }

  /** With two nodes and snapshots, either way may lose writes, so a person chooses. */
  @ParameterizedTest(name = "back to the former primary: {0}")
  @MethodSource("ways")
  void withoutAReplicaTheAdviceLeadsToAPrimary(boolean back) throws Exception {
    create(Disk.OLD_SNAPSHOT, PROMOTED, List.of(successor));
    assertThat(nodes.ask(old, "SAVE")).isEqualTo("OK");
    nodes.die(old, agent(old));
    interrupt(Fault.MACHINE).awaitOutput(REFUSAL);
    assertThat(nodes.run(successor, "status").toString())
        .contains("'ec2cluster promote --force'", "'ec2cluster lease release --force'");

    if (back) {
      nodes.awaitSuccess(successor, "lease", "release", "--force");
      nodes.run(old, "init", "--accept-data-loss").expect(0);
      startAgent(old);
      assertServes(old, "value", List.of(successor));
    } else {
      nodes.awaitSuccess(successor, "promote", "--force");
      assertHeals(successor, "older", List.of());
    }
  }

  /** Starts the servers, and the agents of the primary and its successor. */
  private void create(Disk disk, String hook, List<Node> replicas) throws IOException {
    Files.writeString(
        successor.folder().resolve("config.yaml"),
        "hooks: {%s: [sh, -c, '[ -e $0.over ] && exit; touch $0; while [ -e $0 ]; do sleep 0.2; done; false', %s]}\n"
            .formatted(hook, held),
        StandardOpenOption.APPEND);
    init(old, disk);
    for (Node replica : replicas) {
      init(replica, disk);
    }
    if (disk == Disk.OLD_SNAPSHOT) {
      assertThat(nodes.ask(old, "SET", "key", "older")).isEqualTo("OK");
      nodes.await(successor, "older", "GET", "key");
      assertThat(nodes.ask(successor, "SAVE")).isEqualTo("OK");
    }
    assertThat(nodes.ask(old, "SET", "key", "value")).isEqualTo("OK");
    nodes.assertReplicates(old, replicas);
    startAgent(old);
    startAgent(successor);
    nodes.awaitSuccess(successor, "failover");
  }

  private void init(Node node, Disk disk) throws IOException {
    nodes.run(disk == Disk.APPEND_ONLY ? node : nodes.snapshotting(node), "init").expect(0);
  }

  private void awaitHook() {
    Eventually.holds(() -> assertThat(held).exists());
  }

  /** Returns the successor's agent. */
  private ToolRun interrupt(Fault fault) throws IOException, InterruptedException {
    awaitHook();
    boolean boots = fault == Fault.REBOOT;
    boolean agentDies = boots || fault == Fault.MACHINE;
    if (agentDies) {
      nodes.die(successor, agent(successor));
    } else {
      nodes.kill(successor);
    }
    Files.move(held, held.resolveSibling("held.over"));
    if (boots) {
      // A boot ends the write lease. Here it has to run out.
      TimeUnit.SECONDS.sleep(10);
      var _ = nodes.startPastEc2cluster(successor);
      nodes.await(successor, "PONG", "PING");
    }
    if (agentDies) {
      startAgent(successor);
    }
    return agent(successor);
  }

  /** The old primary returns only when there is a new one. */
  private void assertHeals(Node primary, String value, List<Node> replicas) {
    assertServes(primary, value, replicas);
    startAgent(old);
    assertServes(primary, value, List.of(old));
  }

  private void assertServes(Node primary, String value, List<Node> replicas) {
    talk(primary).await("/primary", OK);
    assertThat(nodes.ask(primary, "GET", "key")).isEqualTo(value);
    replicas.forEach(replica -> talk(replica).awaitFitReplica());
    nodes.assertReplicates(primary, replicas);
  }

  private void startAgent(Node node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  private ToolRun agent(Node node) {
    return Objects.requireNonNull(agents.get(node));
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
