package io.ec2cluster.e2e.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.api.ClusterHealth;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Subscription;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.RemoteShell;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Who takes over from a silent primary or one that hands over, and who would if it were allowed.
 */
@Timeout(180)
class ScriptFailoverIT {
  private static final int NOBODY = 10;

  private final int port = LoopbackPorts.free();
  private ScriptNodes nodes;

  @BeforeEach
  void makeFolder(@TempDir Path folder) throws IOException {
    nodes = ScriptNodes.overDirectory(folder);
  }

  private void startCluster(String failover) throws IOException {
    startCluster(failover, List.of(11, 12));
  }

  private void startCluster(String failover, List<Integer> numbers) throws IOException {
    for (int number : numbers) {
      nodes.with(number);
      nodes.configure(
          number,
          "engine: script\n",
          """
          engine: script
          failover: %s
          failover-after: 5s
          agent: {listen: "127.0.0.%d:%d", every: 200ms, record-every: 10s}
          hooks: {before-promote: [sh, %s/hook.sh]}
          """
              .formatted(failover, number, port, nodes.node(number)));
      nodes.replace(number, "hook", "echo $EC2CLUSTER_REASON $EC2CLUSTER_FORMER_PRIMARY >why");
      nodes.init(number).expect(0);
    }
  }

  @AfterEach
  void stopCluster() {
    nodes.close();
  }

  @Test
  void theReplicaTakesOverFromASilentPrimaryWhoseProgramIsKilled() throws IOException {
    startCluster("automatic");
    ToolRun primary = nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);
    AgentHttpClient talk = new AgentHttpClient("127.0.0.11", port);
    assertThat(talk.metric("ec2cluster_write_lease_seconds", "")).isBetween(0.0, 4.0);
    assertThat(talk.metric("ec2cluster_heartbeats_total", "done")).isPositive();
    assertThat(nodes.run(11, "doctor").expect(0).toString())
        .contains("watches the heartbeat lease", "\"found\" : \"runs\"");

    primary.process().destroyForcibly();

    replica.awaitOutput("takeover: i-12 is the primary of maindb");
    assertThat(nodes.node(12).resolve("why")).hasContent("takeover i-11");
    Eventually.holds(() -> assertThat(nodes.zoneFile()).content().contains("Z/takeover\""));
    assertThat(nodes.role(12).orElseThrow()).startsWith("primary");
    assertThat(nodes.run(11, "status").toString())
        .contains("the server on this node does not answer");
  }

  @Test
  @Tag("ci")
  void aDeadReplicaLeavesThePoolAndJoinsAgainWhenItIsBack() throws IOException {
    startCluster("automatic", List.of(11, 12, 13));
    nodes.start(12, "agent");
    nodes.run(11, "pool", "check").expect(0);

    nodes.start(11, "agent").awaitOutput("i-13 is out of the replica pool");

    Eventually.holds(() ->
        assertThat(nodes.zoneFile()).content().contains("127.0.0.12").doesNotContain("127.0.0.13"));
    nodes.start(13, "agent").awaitOutput("join the replica pool");
    Eventually.holds(() -> assertThat(nodes.zoneFile()).content().contains("127.0.0.13"));
  }

  @Test
  @Tag("ci")
  void theReplicaSaysThatItWouldTakeOverAndDoesNot() throws IOException {
    startCluster("observe");
    String before = nodes.zone();
    assertThat(nodes.run(12, "failover", "show").expect(NOBODY).toString())
        .contains("sends no heartbeats: its agent has to run");
    ToolRun primary = nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);

    primary.process().destroyForcibly();

    replica.awaitOutput("would take over now: i-11 (127.0.0.11:");
    assertThat(nodes.zone()).isEqualTo(before).doesNotContain("token=");
    assertThat(nodes.role(12).orElseThrow()).startsWith("replica");
  }

  @Test
  @Tag("ci")
  void anEngineIsReplacedOnlyIfItsProgramSaysThatItHasCrashed() throws IOException {
    startCluster("automatic");
    nodes.replace(11, "crashed", "test -e core");
    nodes.configure(
        11, "\nscript:\n", "\nscript:\n  crashed: [sh, %s/crashed.sh]\n".formatted(nodes.node(11)));
    ToolRun primary = nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);
    AgentHttpClient talk = new AgentHttpClient("127.0.0.11", port);

    Files.delete(nodes.node(11).resolve("running"));
    talk.awaitGrowth("ec2cluster_heartbeats_total", "done", 7);
    assertThat(nodes.role(12)).as("after a stop").contains("replica 1");
    nodes.init(11).expect(0);
    awaitSuccessor(12);

    Files.createFile(nodes.node(11).resolve("core"));
    Files.delete(nodes.node(11).resolve("running"));
    replica.awaitOutput("takeover: i-12 is the primary of maindb");
    primary.awaitOutput("is a replica again");
  }

  @Test
  @Tag("ci")
  void aCommandThatAwaitsTheOfferLeavesItToTheAgent() throws IOException {
    startCluster("automatic");
    nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);
    ToolRun waiting = nodes.start(12, "promote", "--await-offer", "1m");

    nodes.run(11, "handover", "--candidate-waits").expect(0);

    assertThat(waiting.await().expect(0).toString())
        .contains("\"role\" : \"primary\"", "\"epoch\" : 2");
    replica.awaitOutput("handover: i-12 is the primary of maindb");
  }

  @Test
  @Tag("ci")
  void soDoesAHandoverOnTheCandidateThroughRemote() throws IOException {
    startCluster("automatic");
    Path folder = nodes.node(12).resolveSibling("");
    RemoteShell.write(folder);
    nodes.configure(
        12,
        "engine: script\n",
        "engine: script\n" + RemoteShell.SETTING.replace("FOLDER", folder.toString()) + "\n");
    nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);

    assertThat(nodes.run(12, "handover").expect(0).toString())
        .contains("\"role\" : \"primary\"", "\"epoch\" : 2");

    replica.awaitOutput("handover: i-12 is the primary of maindb");
  }

  @Test
  @Tag("ci")
  void theOldPrimaryStartsAgainIfItsSuccessorDies() throws IOException {
    startCluster("automatic");
    ToolRun primary = nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);
    nodes.replace(12, "hook", "kill -9 " + replica.process().pid());

    assertThat(nodes.run(11, "handover").exitCode()).isNotZero();

    primary.awaitOutput("takeover: i-11 is the primary of maindb");
    assertThat(nodes.role(11)).contains("primary 3");
    assertThat(nodes.node(11).resolve("running")).exists();
    assertThat(nodes.node(12).resolve("running")).doesNotExist();
  }

  @Test
  @Tag("ci")
  void anAgentPromotesWithTheSettingsOfTodayAndIgnoresWrongOnes() throws IOException {
    startCluster("automatic");
    ToolRun primary = nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);
    nodes.replace(12, "later", "echo later >why");

    nodes.configure(12, "hook.sh", "later.sh");
    nodes.configure(11, "record-every: 10s", "record-every: 9s");
    replica.awaitOutput("the configuration has changed");
    primary.awaitOutput("the configuration has changed");
    nodes.configure(12, "failover-after", "failover-aftr");
    replica.awaitOutput("the agent keeps its settings");
    nodes.configure(12, "failover-aftr", "failover-after");
    nodes.configure(12, "every: 200ms", "every: 200ms, tasks: {pol check: 1m}");
    replica.awaitOutput("there is no task 'pol check'");
    awaitSuccessor(12);
    assertThat(nodes.zone()).contains("\"epoch=1\"");
    primary.process().destroyForcibly();

    replica.awaitOutput("takeover: i-12 is the primary of maindb");
    assertThat(nodes.node(12).resolve("why")).hasContent("later");
  }

  @Test
  @Tag("ci")
  void aHandoverPassesOverAReplicaWithoutAnAgentUnlessThatIsNamed() throws IOException {
    startCluster("automatic", List.of(11, 12, 13));
    for (int number : new int[] {11, 13}) {
      var _ = nodes.start(number, "agent");
    }
    awaitSuccessor(13);

    nodes.run(11, "handover", "--to", "i-12", "--deadline", "1s").expect(4);
    nodes.run(11, "handover", "--deadline", "30s").expect(0);

    assertThat(nodes.role(13)).contains("primary 2");
    assertThat(nodes.role(11)).contains("replica 2");
    assertThat(nodes.node(13).resolve("why")).hasContent("handover i-11");
  }

  @Test
  @Tag("ci")
  void aReplicaWithoutAnAgentIsNoReasonToStopThePrimary() throws Exception {
    startCluster("automatic");
    ToolRun primary = nodes.start(11, "agent");
    ToolRun replica = nodes.start(12, "agent");
    awaitSuccessor(12);

    replica.process().destroyForcibly().waitFor();

    assertThat(nodes.run(11, "failover").expect(NOBODY).toString())
        .contains("the agent of i-12 at 127.0.0.12:" + port + " does not answer");
    AgentHttpClient talk = new AgentHttpClient("127.0.0.11", port);
    talk.awaitGrowth("ec2cluster_heartbeats_total", "done", 8);
    assertThat(talk.metric("ec2cluster_failover_candidates", "")).isZero();
    assertThat(nodes.run(11, "status").expect(NOBODY).toString())
        .contains("no replica would take over");
    primary.process().destroyForcibly().waitFor();
    // Longer than a write lease.
    Thread.sleep(TimeUnit.SECONDS.toMillis(5));
    assertThat(nodes.node(11).resolve("running")).exists();
  }

  @Test
  @Tag("ci")
  void aCandidateThatFailsSaysWhyAndThePrimaryGoesOn() throws IOException {
    startAgents();
    nodes.replace(12, "hook", "echo no volume; exit 1");

    ToolResult handover = nodes.run(11, "handover");

    assertThat(handover.expect(4).toString())
        .contains("no volume", "is the primary again")
        .doesNotContain("did not take over within");
    awaitSuccessor(12);
    assertThat(nodes.node(11).resolve("running")).exists();
  }

  @Test
  @Tag("ci")
  void failoverIsArmedAgainAfterAHandoverWasKilled() throws Exception {
    startAgents();
    ToolRun handover = nodes.start(11, "handover", "--candidate-waits");
    handover.awaitOutput("to get ready to take over");
    Eventually.holds(() -> assertThat(nodes.zoneFile()).content().contains("token=", "invited="));
    nodes.run(12, "failover").expect(0);

    handover.process().destroyForcibly().waitFor();

    Path zone = nodes.zoneFile();
    Eventually.holds(
        () -> assertThat(zone).content().contains("token=").doesNotContain("invited="));
    awaitSuccessor(12);
  }

  @Test
  @Tag("ci")
  void aMachineThatIsNoMemberGetsTheMembersVerdictAndFollowsATakeover() throws Exception {
    startCluster("automatic");
    nodes.with(13);
    nodes.configure(
        13,
        "engine: script\n",
        "engine: script\nfailover: automatic\nagent: {listen: \"127.0.0.1:%d\"}\n".formatted(port));
    assertThat(nodes.runWithoutMetadata(13, "status").expect(13).toString())
        .contains("reaches no member's agent", "only what AWS knows", "i-11", "i-12");
    assertThat(nodes.runWithoutMetadata(13, "lease", "show").expect(0).toString()).contains("i-11");
    ToolRun primary = nodes.start(11, "agent");
    var _ = nodes.start(12, "agent");
    awaitSuccessor(12);

    assertThat(nodes.runWithoutMetadata(13, "status").expect(0).toString())
        .contains("i-11, because this machine is no member", "healthy")
        .doesNotContain("this node");
    assertThat(nodes.run(13, "status").expect(0).toString())
        .contains("\"instance\" : \"i-13\"", "is no member, and has asked i-11")
        .containsOnlyOnce("i-13");
    assertThat(nodes.run(13, "failover").expect(0).toString()).contains("i-12 would take over");
    nodes.configure(13, ":" + port, ":" + LoopbackPorts.free());
    assertThat(nodes.runWithoutMetadata(13, "failover").expect(0).toString())
        .contains("only what AWS knows", "by the last heartbeat of i-11", "i-12 would take over");

    BlockingQueue<Primary> received = new LinkedBlockingQueue<>();
    ClusterSettings settings =
        ClusterSettings.builder("maindb")
            .local(nodes.node(13).resolveSibling("cloud"))
            .primaryName("primary.maindb.example.com")
            .agentListen("127.0.0.1:" + port, false)
            .build();
    try (Ec2Cluster application = Ec2Cluster.builder().settings(settings).build()) {
      ClusterView view = application.view();
      Subscription subscription = view.onPrimaryChange(received::add);
      assertThat(received.take().host()).isEqualTo("127.0.0.11");
      assertThat(view.health().state()).isEqualTo(ClusterHealth.State.HEALTHY);
      // These settings name no pool, so only the primary's agent can report about the replica.
      while (view.replicas().isEmpty()) {
        Thread.sleep(50);
      }
      primary.process().destroyForcibly();

      assertThat(received.take())
          .extracting(Primary::host, Primary::epoch)
          .containsExactly("127.0.0.12", 2L);
      subscription.close();
    }
  }

  private void startAgents() throws IOException {
    startCluster("automatic");
    for (int number : new int[] {11, 12}) {
      var _ = nodes.start(number, "agent");
    }
    awaitSuccessor(12);
  }

  private void awaitSuccessor(int number) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    ToolResult shown = nodes.run(number, "failover", "show");
    while (shown.exitCode() == NOBODY && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      shown = nodes.run(number, "failover", "show");
    }
    assertThat(shown.expect(0).toString()).contains("i-" + number + " would take over after 5 s");
  }
}
