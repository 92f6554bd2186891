package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Takeovers that are held up, that must not happen, or that follow a handover. */
@Tag("ci")
@Timeout(value = 5, unit = TimeUnit.HOURS) // Each wait has a bound of its own.
class PostgresTakeoverIT extends FailoverScenario {
  PostgresTakeoverIT() throws IOException {}

  @Test
  void promoteRefusesAReplicaWithoutWhichCommitsWereConfirmed() throws Exception {
    startCluster();
    awaitSynchronous(first, List.of(second));
    nodes.freeze(second);
    nodes.sql(first, "CREATE TABLE alone AS SELECT 1");
    die(first);
    nodes.thaw(second);

    assertThat(nodes.run(second, "promote").expect(3).toString())
        .contains("may have confirmed commits that this replica lacks", "--accept-data-loss");
    nodes.run(second, "promote", "--accept-data-loss").expect(0);
  }

  @Test
  void aPrimaryThatLacksALibraryYieldsOnlyToAReplicaThatAdmitsClients() throws Exception {
    startCluster();
    awaitSynchronous(first, List.of(second));
    Path ofReplica = lackLibrary(second);
    lackLibrary(first);

    talk(first).awaitGrowth("ec2cluster_heartbeats_total", "done", 10);
    assertThat(talk(first).status("/primary")).isEqualTo(OK);

    Files.writeString(ofReplica, "");
    reload(second);
    talk(second).await("/primary", OK);
    nodes.awaitSql(second, "SELECT pg_is_in_recovery()", "f");
  }

  private Path lackLibrary(Node node) throws IOException, InterruptedException {
    Path file =
        Files.writeString(
            node.data().resolve("postgresql.auto.conf"), "session_preload_libraries = 'removed'\n");
    reload(node);
    return file;
  }

  private void reload(Node node) throws IOException, InterruptedException {
    long pid = nodes.server(node.data()).orElseThrow().pid();
    assertThat(new ProcessBuilder("sh", "-c", "kill -HUP " + pid).start().waitFor()).isZero();
  }

  static List<Boolean> strictness() {
    return Sample.oneOf(List.of(true, false));
  }

  /** A frozen machine closes no connection, and a hook may write. */
  @ParameterizedTest(name = "strict: {0}")
  @MethodSource("strictness")
  @Timeout(300)
  void replicasConfirmNothingForAFrozenPrimaryAndCommitsOfItsUnpublishedSuccessor(boolean strict)
      throws Exception {
    readTheRecordSeldom("synchronous: {replicas: 1, strict: " + strict + "}");
    List<Node> others = List.of(second, nodes.node(13));
    nodes.init(first).expect(0);
    startAgent(first);
    for (Node node : others) {
      String hook = "[sh, -c, 'touch $0; while [ -e $0 ]; do sleep 0.1; done', " + node.folder();
      Files.writeString(
          node.folder().resolve("config.yaml"),
          "\nhooks: {before-promote: %1$s/taken], before-publish: %1$s/promoted]}\n"
              .formatted(hook),
          StandardOpenOption.APPEND);
      nodes.init(node).expect(0);
      startAgent(node);
    }
    awaitSynchronous(first, others);
    talk(first).awaitGrowth("ec2cluster_heartbeats_total", "done", 2);
    ToolRun agent = Optional.ofNullable(agents.get(first)).orElseThrow();

    nodes.freeze(first, agent);

    Predicate<Node> hasTaken = node -> Files.exists(node.folder().resolve("taken"));
    Eventually.holds(() -> assertThat(others).anyMatch(hasTaken));
    for (Node node : others) {
      assertThat(nodes.sql(node, "SELECT status FROM pg_stat_wal_receiver"))
          .doesNotContain("streaming");
    }
    Node next = others.stream().filter(hasTaken).findFirst().orElseThrow();
    Files.delete(next.folder().resolve("taken"));
    Eventually.holds(() -> assertThat(next.folder().resolve("promoted")).exists());
    if (strict) {
      nodes.sql(next, "CREATE TABLE by_a_hook AS SELECT 1");
      assertThat(
              nodes.sql(
                  next, "SELECT sync_state FROM pg_stat_replication WHERE state <> 'startup'"))
          .isEqualTo("quorum");
    } else {
      Node other = others.get(1 - others.indexOf(next));
      die(other);
      nodes.sql(next, "CREATE TABLE without_a_replica AS SELECT 1");
      startAgent(other);
    }
    Files.delete(next.folder().resolve("promoted"));
    nodes.thaw(first, agent);
    talk(next).awaitMetric("ec2cluster_failover_candidates", "", 2);
  }

  @Test
  void aReplicaStreamsAgainIfNobodyHasTakenOver() throws IOException {
    readTheRecordSeldom();
    Node third = nodes.node(13);
    for (Node node : List.of(first, second, third)) {
      nodes.init(node).expect(0);
      startAgent(node);
    }
    awaitSynchronous(first, List.of(second, third));
    talk(first).awaitGrowth("ec2cluster_heartbeats_total", "done", 2);

    die(first);
    die(third);
    nodes.awaitSql(second, "SHOW primary_slot_name", "ec2cluster_waits_for_a_takeover");
    nodes.init(first).expect(0);
    startAgent(first);

    awaitSynchronous(first, List.of(second));
  }

  @Test
  void agentsCarryOutHandoversAndArmFailoverAgain() throws IOException {
    readTheRecordSeldom();
    startCluster();
    for (int round = 0; round < (Sample.EXHAUSTIVE ? ROUNDS : 1); round++) {
      Writers writers = new Writers(nodes, List.of(first, second));
      try (writers) {
        nodes.run(first, "handover").expect(0);

        writers.finish();
      }

      ProcessHandle replica = nodes.server(first.data()).orElseThrow();
      writers.assertOnePrimary().assertNothingLost(second).print("handover", second);
      assertCameBack();
      awaitSynchronous(second, List.of(first));
      assertThat(talk(first).status("/primary")).isNotEqualTo(OK);
      assertThat(replica.isAlive()).as("the watchdog spares the old primary").isTrue();
      swap();
    }

    agent(first).destroyForcibly();

    talk(second).await("/primary", OK);
    assertThat(nodes.server(first.data())).as("the watchdog guards the new one").isEmpty();
  }

  /** A request to promote cannot be taken back, and the server may follow it at any time. */
  @Test
  void aServerWhosePromotionHangsIsStoppedBeforeAnotherTakesOver() throws IOException {
    String restore = "while [ -e ../stalled ]; do sleep 0.2; done; exit 1 # %f %p";
    use(
        BackEnd.local()
            .failingOver(agentPort)
            // A synchronous replica would wait for the stopped one, which may have the last commit.
            .with(
                "start-timeout: 12s\n  restore-command: '" + restore + "'",
                "synchronous: {replicas: 0}"));
    startCluster();
    Node third = nodes.node(13);
    nodes.init(third).expect(0);
    startAgent(third);
    talk(first).await("/primary", OK).awaitMetric("ec2cluster_failover_candidates", "", 2);
    ProcessHandle asked = nodes.server(second.data()).orElseThrow();
    // With equal data the smaller id goes first, and neither receives anything from here on.
    Path stalled = Files.createFile(second.folder().resolve("stalled"));
    nodes.assertReplicates(first, List.of(second, third));

    die(first);

    talk(third).await("/primary", OK);
    assertThat(Optional.ofNullable(agents.get(second)).orElseThrow().errors())
        .content()
        .contains("this node takes over as the primary");
    assertThat(asked.isAlive()).isFalse();
    Files.delete(stalled);
    talk(second).await("/replica", OK);
    nodes.assertReplicates(third, List.of(second));
  }

  @Test
  void nobodyTakesOverFromAPrimaryThatIsHealthyOrWasStopped() throws Exception {
    // On a busy machine an agent needs seconds to start.
    use(BackEnd.local().failingOver(agentPort).with("", "failover-after: 20s"));
    startCluster();
    agent(first).destroyForcibly();
    startAgent(first);
    talk(first).await("/primary", OK);
    agent(second).destroy();
    startAgent(second);
    awaitSuccessor(second);

    nodes.stop(first);

    // Longer than a dead primary's place stays empty.
    Thread.sleep(Duration.ofSeconds(26).toMillis());
    assertThat(nodes.isPrimary(second)).isFalse();
    nodes.init(first).expect(0);
    nodes.assertReplicates(first, List.of(second));
    assertThat(nodes.zone()).contains("\"epoch=1\"");
  }

  @Test
  void aPrimaryWhoseSettingIsTakenBackIsLeftAlone() throws IOException, InterruptedException {
    // The next agent has to start within the write lease, also on a busy machine.
    Duration lease = Duration.ofSeconds(40);
    use(
        BackEnd.local()
            .failingOver(agentPort)
            .with("", "failover-after: " + lease.toSeconds() + "s"));
    startCluster();
    Eventually.holds(() -> assertThat(nodes.zoneFile()).content().contains("\"token="));
    agent(first).destroyForcibly();
    long over = System.nanoTime() + lease.plus(THAW).toNanos();
    Path settings = first.folder().resolve("config.yaml");
    Files.writeString(
        settings, Files.readString(settings).replace("failover: automatic", "failover: off"));

    startAgent(first);

    TimeUnit.NANOSECONDS.sleep(over - System.nanoTime());
    assertThat(nodes.zone()).contains("\"owner=i-11\"").doesNotContain("\"token=");
    assertThat(nodes.isPrimary(first)).isTrue();
    nodes.awaitSql(first, "SELECT current_setting('synchronous_standby_names') = ''", "t");
  }
}
