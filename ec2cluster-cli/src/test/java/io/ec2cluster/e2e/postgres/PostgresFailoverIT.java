package io.ec2cluster.e2e.postgres;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code failover: automatic} with real servers: nobody runs a command once the agents run. {@code
 * -Dec2cluster.test.rounds=N} lets as many machines die, one after the other.
 */
@Tag("ci")
@Timeout(value = 5, unit = TimeUnit.HOURS) // Each wait has a bound of its own.
class PostgresFailoverIT {
  private static final int OK = 200;
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 2);

  /** How long a thawed server may accept writes, with room for a busy machine. */
  private static final Duration THAW = Duration.ofSeconds(2);

  private final int agentPort = LoopbackPorts.free();
  private final Map<Node, ToolRun> agents = new LinkedHashMap<>();
  private PostgresNodes nodes;
  private Node first;
  private Node second;

  PostgresFailoverIT() throws IOException {
    nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
    first = nodes.node(11);
    second = nodes.node(12);
  }

  private void use(BackEnd backEnd) throws IOException {
    nodes.close();
    nodes = new PostgresNodes(backEnd);
    first = nodes.node(11);
    second = nodes.node(12);
  }

  /** The role record is read as seldom as on AWS. */
  private void readTheRecordSeldom(String... more) throws IOException {
    String agent = "agent: {listen: \"127.0.0.NUMBER:%d\", record-every: 30s}".formatted(agentPort);
    use(BackEnd.local().with("", "failover: automatic\n" + agent + "\n" + String.join("\n", more)));
  }

  private void swap() {
    Node old = first;
    first = second;
    second = old;
  }

  private void startCluster() {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.sql(first, SqlWriter.PREPARATION);
    nodes.assertReplicates(first, List.of(second));
    startAgent(first);
    startAgent(second);
    awaitSuccessor(second);
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    nodes.close();
  }

  @Test
  void confirmedCommitsSurviveTheirPrimary() throws IOException {
    readTheRecordSeldom();
    Node third = nodes.node(13);
    List<Node> others = new ArrayList<>(List.of(second, third));
    nodes.init(first).expect(0);
    others.forEach(node -> nodes.init(node).expect(0));
    nodes.sql(first, SqlWriter.PREPARATION);
    startAgent(first);
    others.forEach(this::startAgent);
    for (int round = 0; round < ROUNDS; round++) {
      awaitSynchronous(first, others);
      Writers writers = new Writers(nodes, List.of(first, others.get(0), others.get(1)));
      try (writers) {
        die(first);

        writers.finish();
      }

      Node next = others.stream().filter(nodes::isPrimary).findFirst().orElseThrow();
      writers.assertOnePrimary().assertNothingLost(next).print("synchronous", next);
      startAgent(first);
      others.remove(next);
      others.add(first);
      first = next;
    }
  }

  @Test
  void aPrimaryWhoseDamagedFilesLetNobodyInIsReplaced() throws IOException {
    startCluster();
    awaitSynchronous(first, List.of(second));

    Files.write(first.data().resolve("global/pg_filenode.map"), new byte[512]);

    talk(second).await("/primary", OK);
    assertThat(nodes.awaitSuccess(second, "failover").toString())
        .contains("\"cause\" : \"damaged\"");
    assertCameBack();
  }

  @Test
  void aReplicaThatHasAllDataTakesOverAndAHandoverWaitsForItsReplay() throws Exception {
    use(
        BackEnd.local()
            .failingOver(agentPort)
            .with("", "synchronous: {replicas: 0}\nfailover-lag: 1MB"));
    startCluster();
    String replay =
        nodes.sql(second, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
    signal("-STOP", replay);
    try {
      nodes.sql(first, "CREATE TABLE loaded AS SELECT generate_series(1, 400000)");
      String started = nodes.sql(first, "SELECT pg_postmaster_start_time()");

      assertThat(nodes.run(first, "handover", "--deadline", "6s").expect(4).toString())
          .contains("has not caught up within 6 s: nothing was stopped");
      assertThat(nodes.sql(first, "SELECT pg_postmaster_start_time()")).isEqualTo(started);
      die(first);
    } finally {
      signal("-CONT", replay);
    }

    talk(second).await("/primary", OK);
    assertThat(nodes.sql(second, "SELECT count(*) FROM loaded")).isEqualTo("400000");
  }

  /** The stream stays open, and the replica's agent and server go on answering. */
  @Test
  void commitsGoOnWithoutASilentReplicaWhichThenMayNotTakeOver() throws Exception {
    startCluster();
    awaitSynchronous(first, List.of(second));
    String receiver = nodes.sql(second, "SELECT pid FROM pg_stat_wal_receiver");

    signal("-STOP", receiver);
    try {
      nodes.sql(first, "CREATE TABLE alone AS SELECT 1");

      assertThat(nodes.sql(first, "SELECT state || ' ' || sync_state FROM pg_stat_replication"))
          .as("the primary has not given the stream up yet")
          .isEqualTo("streaming async");
      assertThat(nodes.run(first, "failover").expect(10).toString()).contains("nobody");
    } finally {
      signal("-CONT", receiver);
    }
    awaitSynchronous(first, List.of(second));
  }

  @Test
  @Tag("full")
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

  private static void signal(String name, String pid) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("sh", "-c", "kill $0 $1", name, pid).start().waitFor()).isZero();
  }

  @Test
  void postgres11IsGivenFailoverOnlyWithAsynchronousCommits(
      @TempDir(factory = PostgresMatrixIT.SharedFolder.class) Path programs) throws IOException {
    String bin = "bin-directory: " + PackagedPostgres.OLDEST.bin(programs).orElseThrow();
    use(BackEnd.local().failingOver(agentPort).with(bin, ""));
    Path file = first.folder().resolve("config.yaml");
    String automatic = Files.readString(file);
    String refusal = "add 'synchronous: {replicas: 0}'";

    assertThat(nodes.init(first).expect(2).toString()).contains("Postgres 11", refusal);
    assertThat(first.data().resolve("PG_VERSION")).doesNotExist();

    Files.writeString(file, automatic.replace("failover: automatic", "failover: off"));
    nodes.init(first).expect(0);
    Files.writeString(file, automatic);
    assertThat(nodes.run(first, "reload").expect(2).toString()).contains(refusal);
    assertThat(nodes.run(first, "agent").expect(2).toString()).contains(refusal);

    nodes.stop(first);
    nodes.init(first).expect(0);

    Files.writeString(file, automatic + "\nsynchronous: {replicas: 0}\n");
    nodes.run(first, "reload").expect(0);
  }

  /** A frozen machine closes no connection, and a hook may write. */
  @ParameterizedTest(name = "strict: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("full")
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
      assertThat(nodes.sql(next, "SELECT sync_state FROM pg_stat_replication")).isEqualTo("quorum");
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
  @Tag("full")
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
  @Tag("full")
  void agentsCarryOutHandoversAndArmFailoverAgain() throws IOException {
    readTheRecordSeldom();
    startCluster();
    for (int round = 0; round < ROUNDS; round++) {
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

  /** Waits until commits wait for one of these, each of which could take over. */
  private void awaitSynchronous(Node primary, List<Node> replicas) {
    String names =
        replicas.stream().map(node -> '"' + node.id() + '"').sorted().collect(joining(", "));
    String wanted = "ANY 1 (" + names + ")";
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!nodes.sql(primary, "SHOW synchronous_standby_names").strip().equals(wanted)) {
      assertThat(System.nanoTime() - end).as("commits wait for " + names).isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
    assertThat(nodes.awaitSuccess(primary, "failover").toString())
        .contains("no confirmed commit would be lost");
  }

  @Test
  void aFrozenMachineIsReplacedAndStopsWhenItThaws() throws Exception {
    startCluster();
    ToolRun agent = Optional.ofNullable(agents.get(first)).orElseThrow();
    Writers writers = new Writers(nodes, List.of(first, second));
    try (writers) {
      nodes.freeze(first, agent);
      writers.awaitProgress();

      nodes.thaw(first, agent);

      assertCameBack();
    }
    writers.print("frozen machine", second);
    assertThat(writers.twoPrimaries()).isLessThan(THAW);
  }

  /** A request to promote cannot be taken back, and the server may follow it at any time. */
  @Test
  @Tag("full")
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
  @Tag("full")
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
  @Tag("full")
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

  private void die(Node node) {
    nodes.die(node, Optional.ofNullable(agents.get(node)).orElseThrow());
  }

  private void assertCameBack() throws IOException {
    talk(first).await("/replica", OK);
    nodes.assertReplicates(second, List.of(first));
    awaitSuccessor(first);
  }

  private Process agent(Node node) {
    return Optional.ofNullable(agents.get(node)).orElseThrow().process();
  }

  private void startAgent(Node node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  private void awaitSuccessor(Node successor) {
    assertThat(nodes.awaitSuccess(successor, "failover").toString())
        .contains(successor.id() + " would take over");
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }
}
