package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What PgBouncers, the archive and the other replica see of a change of the primary. */
@Tag("ci")
@Timeout(900)
class PostgresHandoverIT extends MaintenanceScenario {
  private static final String OPEN =
      "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'psql' AND usename = 'writer' AND xact_start IS NOT NULL";

  PostgresHandoverIT() throws IOException {}

  @Test
  void noPoolerStaysPausedAndNoPrimaryStopped() throws Exception {
    usePoolers();
    startCluster();
    LoopbackPooler pooler = poolers.get(0);
    Process load = pooler.load();
    Process slow = pooler.begin();
    assertThat(nodes.run(first, "handover").expect(4).text("message")).contains("drain-timeout");
    assertThat(poolers).noneMatch(LoopbackPooler::isPaused);
    slow.getOutputStream().close();
    assertThat(slow.waitFor()).isZero();

    ToolRun interrupted = nodes.start(first, "restart").awaitOutput("stopping with");
    interrupted.process().destroy();
    interrupted.await();
    assertThat(nodes.isPrimary(first)).isTrue();
    assertThat(poolers).noneMatch(LoopbackPooler::isPaused);

    for (String command : List.of("restart", "handover")) {
      List<String> steps = nodes.run(first, command, "--dry-run").expect(0).steps();
      nodes.killed(first, Moment.AFTER, steps.indexOf("stop postgres"), command);
      poolers.forEach(one -> one.awaitServing(first));
      awaitCandidates(first);
    }
    agent(first).awaitOutput("the agent resumes the clients");

    // The command waits for this transaction, and is frozen meanwhile.
    Process early = longTransaction();
    ToolRun frozen = handoverInItsOwnProcess().awaitOutput("waits for a long transaction");
    Process busy = pooler.begin();
    nodes.awaitSql(first, OPEN, "2");
    early.getOutputStream().close();
    Eventually.holds(() -> assertThat(poolers.get(1).isPaused()).isTrue());
    Signals.freeze(frozen.process().toHandle());
    busy.getOutputStream().close();
    poolers.forEach(one -> one.awaitServing(first));
    Signals.send("CONT", frozen.process().toHandle());
    assertThat(frozen.await().exitCode()).isNotZero();
    poolers.forEach(one -> one.awaitServing(first));
    assertThat(busy.waitFor()).isZero();
    pooler.assertUnharmed(load, first);

    awaitCandidates(first);
    List<String> steps = nodes.run(first, "handover", "--dry-run").expect(0).steps();
    nodes.killed(
        first, Moment.AFTER, steps.indexOf("offer the role"), "handover", "--to", second.id());
    poolers.forEach(one -> one.awaitServing(second));
    awaitCandidates(second);
  }

  @Test
  void poolersWaitNeitherForTheOldArchiverNorForThePublication() throws Exception {
    Path hold = nodes.folder().resolve("hold");
    usePoolers();
    edit(
        all,
        "engine: postgres",
        "engine: postgres\nhooks: {before-publish: [sh, -c, 'while [ -e %s ]; do sleep 0.1; done']}"
            .formatted(hold));
    edit(
        all,
        "16MB",
        "16MB, archive_mode: \"on\", archive_command: 'while [ -e %s ]; do sleep 0.1; done'"
            .formatted(hold));
    startCluster();
    assertThat(nodes.run(first, "handover", "--dry-run").expect(0).steps())
        .containsSubsequence(
            "check that the invitation stands", "pause the clients", "stop postgres");
    ProcessHandle old = nodes.server(first.data()).orElseThrow();
    Files.createFile(hold);
    ToolRun handover = nodes.start(first, "handover", "--to", second.id());
    poolers.forEach(pooler -> pooler.awaitServing(second));
    assertThat(primary()).isEqualTo(first);
    assertThat(old.isAlive()).as("the old server waits for its archiver").isTrue();
    Files.delete(hold);
    handover.await().expect(0);
    assertThat(primary()).isEqualTo(second);
  }

  @Test
  void aSuccessorAsksTheArchiveWhileTheLeaseRunsOut() throws Exception {
    useBackups();
    startPair();

    nodes.die(first, agent(first));

    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    assertThat(primary().folder().resolve("data.ec2cluster-pgbackrest/missing-history"))
        .hasContent("00000002.history");
  }

  @Test
  void aCandidateAsksTheArchiveAheadAndTakesNoTimelineThatIsThere() throws Exception {
    Path repository = useBackups();
    startCluster();
    String timeline = "SELECT substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)";

    handOverAndAssertThatTheOtherReplicaIsWoken();
    assertThat(second.folder().resolve("data.ec2cluster-pgbackrest/missing-history"))
        .hasContent("00000002.history");
    assertThat(nodes.sql(second, timeline)).isEqualTo("00000002");

    // A new primary names its candidates before they follow it.
    nodes.assertReplicates(second, List.of(first, third));
    awaitCandidates(second);
    agent(third).process().destroy();
    agent(third).await();
    nodes.sql(third, "SELECT pg_promote()");
    Eventually.holds(() ->
        assertThat(repository.resolve("archive/maindb"))
            .isDirectoryRecursivelyContaining("glob:**/00000003.history"));
    nodes.kill(third);
    nodes.run(second, "handover", "--to", first.id()).expect(0);

    assertThat(nodes.sql(first, timeline)).isEqualTo("00000004");
    nodes.assertReplicates(first, List.of(second));
  }

  @Test
  void aPrimaryThatDiesWhileItsClientsArePausedIsReplaced() throws Exception {
    usePoolers();
    edit(all, "drain-timeout: 3s", "drain-timeout: 20s");
    startCluster();
    Process early = longTransaction();
    ToolRun handover = handoverInItsOwnProcess().awaitOutput("waits for a long transaction");
    Process slow = poolers.get(0).sleep(30);
    nodes.awaitSql(
        first, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1");

    early.getOutputStream().close();
    Eventually.holds(() -> assertThat(poolers).allMatch(LoopbackPooler::isPaused));
    Signals.freeze(handover.process().toHandle());
    nodes.die(first, agent(first));
    handover.process().destroyForcibly();

    assertThat(slow.waitFor()).isNotZero();
    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    poolers.forEach(pooler -> pooler.awaitServing(primary()));
    nodes.assertReplicates(primary(), List.of(primary().equals(second) ? third : second));
  }

  private void handOverAndAssertThatTheOtherReplicaIsWoken() throws Exception {
    agent(third).process().destroy();
    agent(third).await();
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer standIn = HttpServer.create(new InetSocketAddress(third.address(), agentPort), 0);
    standIn.createContext(
        "/wake",
        exchange -> {
          requests.add(exchange.getRequestURI().toString());
          exchange.close();
        });
    standIn.start();
    try {
      nodes.run(first, "handover", "--to", second.id()).expect(0);

      Eventually.holds(() -> assertThat(requests).contains("/wake/postgres?"));
    } finally {
      standIn.stop(0);
    }
    agents.put(third, nodes.start(third, "agent"));
  }

  /** Holds a handover up before its pause, so that a later transaction can hold the pause. */
  private Process longTransaction() throws IOException {
    Process client = poolers.get(0).begin();
    nodes.awaitSql(first, OPEN + " AND now() - xact_start > '1 s'", "1");
    return client;
  }

  /** The agent would go on with a handover whose command is frozen. */
  private ToolRun handoverInItsOwnProcess() {
    nodes.environment(first, Map.of("EC2CLUSTER_AGENT", "off"));
    return nodes.start(first, "handover");
  }

  private Path useBackups() throws IOException {
    Path repository = Files.createDirectory(nodes.folder().resolve("backups"));
    Files.setPosixFilePermissions(repository, PosixFilePermissions.fromString("rwxrwxrwx"));
    edit(all, "engine: postgres", "engine: postgres\nbackup: {to: %s}".formatted(repository));
    return repository;
  }
}
