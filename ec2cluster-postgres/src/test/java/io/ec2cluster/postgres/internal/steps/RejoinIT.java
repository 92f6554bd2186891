package io.ec2cluster.postgres.internal.steps;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Step;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Former primaries that come back, with real servers. */
@Tag("ci")
class RejoinIT {
  private static final Rejoining RECLONE = new Rejoining(true, false);

  private final TestCluster cluster = new TestCluster();
  private Node former = cluster.node(11);
  private final Node primary = cluster.node(12);
  private final Supplier<Assignment> assignment = TestCluster.replicaOf(primary, Optional.empty());

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  private void makeRewindImpossible() {
    former =
        cluster.again(
            former,
            settings ->
                settings
                    .initdbArgs(List.of("--locale=C.UTF-8", "--no-sync", "--no-data-checksums"))
                    .settings(Map.of("fsync", "off", "wal_log_hints", "off")));
  }

  @Test
  void formerPrimaryWhoseLogWasReceivedFollowsInPlace() throws IOException {
    found();
    cluster.stop(former, "fast");
    promote();
    Object before = Files.getAttribute(former.data(), "unix:ino");

    RunResult result = rejoin(Rejoining.inPlace());

    assertFollows(result);
    assertThat(result.notes()).anyMatch(note -> note.contains("nothing has to be rewound"));
    assertThat(Files.getAttribute(former.data(), "unix:ino")).isEqualTo(before);
    assertThat(Files.exists(former.data().resolve("backup_label.old"))).isFalse();
  }

  @Test
  void logicalSlotThatWillStayBehindIsNamedBeforeAHandover() throws InterruptedException {
    former = cluster.again(former, s -> s.settings(Map.of("fsync", "off", "wal_level", "logical")));
    found();
    Maintenance maintenance = cluster.engine(former).maintenance().orElseThrow();
    assertThat(maintenance.slots()).isEmpty();
    cluster.sql(former, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput');");

    assertThat(maintenance.slots())
        .map(Maintenance.Slot::loss)
        .singleElement()
        .asString()
        .contains("slot feed stays on the old primary");
  }

  @Test
  void formerPrimaryThatWroteOnIsRewound() throws IOException {
    found();
    diverge("fast");

    RunResult result = rejoin(Rejoining.inPlace());

    assertFollows(result);
    assertThat(result.notes()).anyMatch(note -> note.contains("rewound"));
    assertThat(siblings("rewinding", "old")).isEmpty();
    List<Path> lost = siblings("lost");
    assertThat(lost).hasSize(1);
    assertThat(result.notes()).anyMatch(note -> note.contains("/pg_waldump --path " + lost.get(0)));
    assertThat(cluster.engine(former).probe().description())
        .contains("WAL from before a failover in " + lost.get(0));
  }

  /** An idle primary with archive_timeout is in this state most of the time. */
  @Test
  void rewoundReplicaOpensAlthoughItsPrimaryIsIdleSinceAWalSwitch() throws Exception {
    found();
    diverge("fast");
    // Once after the last activity it logs the running transactions, within 15 s.
    String pid =
        cluster.sql(
            primary, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'");
    ProcessHandle writer = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    Signals.send("STOP", writer);
    try {
      // Otherwise the rewind's own queries would set hint bits, which is logged.
      cluster.sql(primary, "VACUUM FREEZE");
      cluster.sql(primary, "CHECKPOINT");
      cluster.sql(primary, "SELECT pg_switch_wal()");

      assertFollows(rejoin(Rejoining.inPlace()));
    } finally {
      Signals.send("CONT", writer);
    }
  }

  @Test
  void aRewindNeedsNoPublicAccessAndWithoutAnyAFreshCopyWorks() {
    found();
    diverge("fast");
    cluster.sql(primary, "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
    assertThat(
            cluster.sql(
                primary, "SELECT has_database_privilege('replicator', 'postgres', 'CONNECT')"))
        .isEqualTo("t");

    cluster.sql(primary, "REVOKE CONNECT ON DATABASE postgres FROM replicator");
    assertThat(rejoin(RECLONE).outcome()).isEqualTo(Outcome.DONE);
  }

  @Test
  void crashedFormerPrimaryIsRecoveredAndRewoundAndEveryStepMayBeTheLast() throws IOException {
    found();
    diverge("immediate");

    int count = steps(former, Rejoining.inPlace()).size();
    for (int alive = 1; alive < count; alive++) {
      RunResult part = cluster.run(steps(former, Rejoining.inPlace()).subList(0, alive));
      assertThat(part.outcome()).as(part.message()).isEqualTo(Outcome.DONE);
    }

    assertFollows(rejoin(Rejoining.inPlace()));
    assertThat(siblings("rewinding", "old")).isEmpty();
  }

  @Test
  void crashedFormerPrimaryWhoseLogIsLostGetsAFreshCopy() throws IOException {
    found();
    diverge("immediate");
    try (DirectoryStream<Path> log =
        Files.newDirectoryStream(former.data().resolve("pg_wal"), "0*")) {
      for (Path file : log) {
        Files.delete(file);
      }
    }

    RunResult refused = rejoin(Rejoining.inPlace());

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("valid checkpoint record", "--reclone");
    assertFollows(rejoin(RECLONE));
    assertThat(siblings("old")).hasSize(1);
  }

  @Test
  void withoutHintsItIsRefusedUntilAFreshCopyIsAllowed() throws IOException {
    makeRewindImpossible();
    found();
    diverge("fast");

    RunResult refused = rejoin(Rejoining.inPlace());

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("wal_log_hints", "--reclone", "went on after");
    assertThat(cluster.sql(primary, "SELECT count(*) FROM pg_replication_slots;"))
        .as("a refused rejoin leaves nothing on the primary")
        .isEqualTo("0");
    assertThat(cluster.engine(former).data().madeFor()).contains(Role.PRIMARY);
    assertFollows(rejoin(RECLONE));
    List<Path> old = siblings("old");
    assertThat(old).hasSize(1);
    assertThat(old.get(0).resolve("PG_VERSION")).exists();
  }

  @Test
  void rewindThatIsInterruptedStartsNowhereAndIsGoneOnWith() throws IOException {
    found();
    diverge("fast");
    Path bin = cluster.binWith("pg_rewind", dryRunOr("exit 1"));
    Node dying = cluster.again(former, s -> s.binDirectory(bin));

    RunResult first = cluster.run(steps(dying, Rejoining.inPlace()));

    assertThat(first.outcome()).as(first.message()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    EngineNode engine = cluster.engine(former);
    assertThat(engine.data().madeFor()).contains(Role.PRIMARY);
    assertThat(engine.data().identity()).isEqualTo(cluster.engine(primary).data().identity());
    assertThat(former.data().resolve("PG_VERSION")).doesNotExist();
    assertThat(cluster.run(engine.prepare(Role.REPLICA, assignment)).outcome())
        .isEqualTo(Outcome.REFUSED);
    // The next time pg_rewind does its work, and whoever started it does not live to see it.
    TestCluster.script(
        bin.resolve("pg_rewind"), dryRunOr(TestCluster.bin("pg_rewind") + " \"$@\"; exit 1"));
    RunResult second = cluster.run(steps(dying, Rejoining.inPlace()));
    assertThat(second.outcome()).as(second.message()).isEqualTo(Outcome.ENVIRONMENT_FAILED);

    assertFollows(rejoin(Rejoining.inPlace()));
    assertThat(siblings("rewinding", "old")).isEmpty();
  }

  /** What libpq says when keepalives or retransmissions go unanswered, or TLS is cut. */
  @Test
  void aRewindThatLosesItsPrimaryIsRepeatedAndNoReasonForAFreshCopy() throws IOException {
    found();
    diverge("fast");
    Path bin = cluster.binWith("pg_rewind", "");
    Node cutOff = cluster.again(former, s -> s.binDirectory(bin));

    for (String words :
        List.of(
            "could not receive data from server: Connection timed out",
            "could not send data to server: No route to host",
            "SSL SYSCALL error: EOF detected")) {
      TestCluster.script(bin.resolve("pg_rewind"), "echo '" + words + "' >&2; exit 1");
      RunResult result = cluster.run(steps(cutOff, new Rejoining(true, false)));
      assertThat(result.message()).contains("pg_rewind lost its primary", words);
    }

    assertFollows(rejoin(Rejoining.inPlace()));
    assertThat(siblings("rewinding", "old")).isEmpty();
  }

  @Test
  void logThatIsGoneAndRightsThatAreMissingAreNamedAndOldDataMayBeDiscarded() throws IOException {
    found();
    diverge("fast");
    cluster.sql(primary, "REVOKE EXECUTE ON FUNCTION pg_read_binary_file(text) FROM replicator;");

    RunResult rights = rejoin(Rejoining.inPlace());
    cluster.sql(primary, "GRANT EXECUTE ON FUNCTION pg_read_binary_file(text) TO replicator;");
    try (Stream<Path> files = Files.list(former.data().resolve("pg_wal"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
    RunResult gone = rejoin(Rejoining.inPlace());

    assertThat(rights.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(rights.message()).contains("pg_read_binary_file", "--reclone");
    assertThat(gone.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(gone.message()).contains("pg_wal", "--reclone");
    assertFollows(rejoin(new Rejoining(true, true)));
    assertThat(siblings("rewinding", "old", "discarded")).isEmpty();
  }

  @Test
  void formerPrimaryWhoseLogIsGoneElsewhereNeedsAFreshCopy() {
    found();
    cluster.stop(former, "fast");
    promote();
    for (String set :
        List.of("wal_keep_size = 0", "min_wal_size = '32MB'", "max_wal_size = '32MB'")) {
      cluster.sql(primary, "ALTER SYSTEM SET " + set);
    }
    cluster.sql(primary, "SELECT pg_reload_conf();");
    for (int i = 0; i < 6; i++) {
      cluster.sql(primary, "SELECT pg_logical_emit_message(false, 'x', 'x');");
      cluster.sql(primary, "SELECT pg_switch_wal();");
    }
    cluster.sql(primary, "CHECKPOINT;");

    RunResult refused = rejoin(Rejoining.inPlace());

    assertThat(refused.outcome()).as(refused.message()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("does not have the WAL any more", "--reclone");
    assertFollows(rejoin(RECLONE));
  }

  @Test
  void replicaWithDamagedFilesGetsAFreshCopyOnRequest() throws IOException {
    found();
    cluster.stop(primary, "fast");
    Files.delete(primary.data().resolve("global/pg_filenode.map"));
    Supplier<Assignment> replica = TestCluster.replicaOf(former, Optional.empty());
    EngineNode engine = cluster.engine(primary);

    List<Step> steps = new ArrayList<>(engine.rejoin(replica, RECLONE));
    steps.addAll(engine.start(Role.REPLICA, replica));
    steps.addAll(engine.verify(Role.REPLICA, replica));
    RunResult result = cluster.run(steps);

    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    assertThat(cluster.sql(primary, "SELECT x FROM t;")).isEqualTo("both");
  }

  /** The folder of the primary's tablespace is full here too: both are on this machine. */
  @Test
  void copyForWhichATablespaceLeavesNoRoomIsRefusedBeforeAnythingIsDeleted() {
    makeRewindImpossible();
    found();
    diverge("fast");
    Path place = cluster.ownedFolder("tablespace");
    cluster.sql(primary, "CREATE TABLESPACE big LOCATION '" + place + "';");

    RunResult refused = rejoin(new Rejoining(true, true));

    assertThat(refused.outcome()).as(refused.message()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains(place.toString(), "nothing was changed");
    assertThat(former.data().resolve("PG_VERSION")).exists();
  }

  /** The link is made by hand, because the primary on this machine must not use that folder. */
  @Test
  void aCopyThatDiscardsDeletesTheOldTablespaces() {
    makeRewindImpossible();
    found();
    diverge("fast");
    Path place = cluster.ownedFolder("tablespace");
    cluster.program(
        List.of(
            "/bin/sh",
            "-c",
            "mkdir $0/PG_9_1 $0/PG_$(cat $1/PG_VERSION)_1 && ln -s $0 $1/pg_tblspc/20000",
            place.toString(),
            former.data().toString()));

    assertFollows(rejoin(new Rejoining(true, true)));

    assertThat(place.toFile().list()).containsExactly("PG_9_1");
  }

  @Test
  void logThatOnlyTheArchiveHasIsReadFromThere() throws IOException {
    found();
    diverge("fast");
    Path archive = cluster.ownedFolder("archive");
    cluster.program(
        List.of("/bin/sh", "-c", "mv " + former.data() + "/pg_wal/0* " + archive + "/"));
    former = cluster.again(former, s -> s.restoreCommand("cp " + archive + "/%f %p"));

    assertFollows(rejoin(Rejoining.inPlace()));
  }

  private void found() {
    // Without core, which would publish a name that nothing here moves to the new primary.
    RunResult founded = cluster.become(former, Role.PRIMARY, TestCluster.founder(former));
    assertThat(founded.outcome()).as(founded.message()).isEqualTo(Outcome.DONE);
    RunResult joined =
        cluster.become(primary, Role.REPLICA, TestCluster.replicaOf(former, Optional.empty()));
    assertThat(joined.outcome()).as(joined.message()).isEqualTo(Outcome.DONE);
    cluster.sql(former, "CREATE TABLE t AS SELECT 'both' AS x;");
    cluster.awaitSql(primary, "SELECT x FROM t;", "both");
  }

  /** The former primary acknowledges rows that nobody receives, and stops. */
  private void diverge(String mode) {
    cluster.stop(primary, "fast");
    cluster.sql(former, "INSERT INTO t VALUES ('lost');");
    cluster.stop(former, mode);
    cluster.start(primary);
    promote();
  }

  private void promote() {
    RunResult promoted =
        cluster.run(cluster.engine(primary).promote(TestCluster.promoted(primary, List.of())));
    assertThat(promoted.outcome()).as(promoted.message()).isEqualTo(Outcome.DONE);
    cluster.sql(primary, "INSERT INTO t VALUES ('new');");
  }

  private RunResult rejoin(Rejoining how) {
    return cluster.run(steps(former, how));
  }

  private List<Step> steps(Node node, Rejoining how) {
    return cluster.engine(node).rejoin(assignment, how);
  }

  private void assertFollows(RunResult result) {
    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    assertThat(cluster.engine(former).data().madeFor()).contains(Role.REPLICA);
    EngineNode engine = cluster.engine(former);
    List<Step> steps = new ArrayList<>(engine.start(Role.REPLICA, assignment));
    steps.addAll(engine.verify(Role.REPLICA, assignment));
    RunResult started = cluster.run(steps);
    String log = OwnedFiles.read(former.data().resolveSibling("data.log"));
    assertThat(started.outcome()).as(started.message() + log).isEqualTo(Outcome.DONE);
    cluster.awaitSql(former, "SELECT string_agg(x, ' ' ORDER BY x) FROM t;", "both new");
    assertThat(cluster.sql(primary, "SELECT application_name FROM pg_stat_replication;"))
        .isEqualTo("i-11");
    assertThat(cluster.sql(former, "SELECT count(*) FROM pg_replication_slots;"))
        .as("slots of a former primary hold back its log")
        .isEqualTo("0");
  }

  private static String dryRunOr(String act) {
    return "case \"$*\" in *--dry-run*) exec "
        + TestCluster.bin("pg_rewind")
        + " \"$@\";; esac\necho 'connection to server was lost' >&2\n"
        + act;
  }

  private List<Path> siblings(String... marks) throws IOException {
    try (Stream<Path> all = Files.list(former.data().getParent())) {
      return all.filter(path ->
              Stream.of(marks)
                  .anyMatch(
                      mark -> path.getFileName().toString().startsWith("data.ec2cluster-" + mark)))
          .toList();
    }
  }
}
