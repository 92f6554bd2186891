package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What init refuses, and what it leaves behind when something fails. */
@Tag("ci")
class PostgresRefusalIT {
  private final TestCluster cluster = new TestCluster();

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void dataOfAnotherClusterIsRefusedWithBothIdentities() {
    Node primary = cluster.node(11);
    Node foreign = cluster.node(12);
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
    assertDone(cluster.become(foreign, Role.PRIMARY, TestCluster.founder(foreign)));
    String here = cluster.engine(foreign).data().identity().orElseThrow();
    String there = cluster.engine(primary).data().identity().orElseThrow();

    RunResult refused =
        cluster.become(foreign, Role.REPLICA, TestCluster.replicaOf(primary, Optional.empty()));

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains(here, there, "belongs to another cluster");
    assertThat(cluster.engine(foreign).probe().role()).contains(Role.PRIMARY);
    assertThat(foreign.data().resolve("standby.signal")).doesNotExist();
    assertThat(cluster.sql(primary, "SELECT count(*) FROM pg_replication_slots;")).isEqualTo("0");
  }

  @Test
  void anotherServerAtTheRecordedAddressIsNotAPrimary() {
    Node primary = cluster.node(11);
    Node replica = cluster.node(12);
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));

    RunResult refused =
        cluster.become(replica, Role.REPLICA, TestCluster.replicaOf(primary, Optional.of("42")));

    assertThat(refused.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(refused.message()).contains("another server answers there", "42");
    assertThat(replica.data()).doesNotExist();
  }

  @Test
  void emptyPrimaryOfAPublishedClusterIsRefused() {
    Node primary = cluster.node(11);

    RunResult refused =
        cluster.run(
            cluster
                .engine(primary)
                .prepare(Role.PRIMARY, TestCluster.replicaOf(primary, Optional.of("42"))));

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("does not found the cluster", "lease refound");
    assertThat(primary.data()).doesNotExist();
  }

  @Test
  void takenPortIsNamedAndTheClaimGivenBack() throws IOException {
    Node primary = cluster.node(11);
    Report failed;
    try (ServerSocket other =
        new ServerSocket(cluster.port(), 1, InetAddress.getByName(primary.address()))) {
      assertThat(other.isBound()).isTrue();
      failed = cluster.init(primary);
    }

    Report again = cluster.init(primary);

    assertThat(failed.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(failed.message()).contains("Address already in use", "data.log");
    assertThat(failed.notes()).anyMatch(note -> note.contains("the claim was given back"));
    assertThat(again.outcome()).as(again.message()).isEqualTo(Outcome.DONE);
  }

  @Test
  void fullDiskLeavesNoHalfCopyAndNoSlot() throws IOException {
    Node primary = cluster.node(11);
    Node replica =
        cluster.node(
            12,
            settings ->
                settings.binDirectory(
                    cluster.binWith(
                        "pg_basebackup",
                        "echo 'half' > \"$2/PG_VERSION\"\n"
                            + "echo 'pg_basebackup: error: could not write to file \"base.tar\":"
                            + " No space left on device' >&2\nexit 1")));
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));

    RunResult failed =
        cluster.become(replica, Role.REPLICA, TestCluster.replicaOf(primary, Optional.empty()));

    assertThat(failed.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(failed.message()).contains("No space left on device", "The disk is full");
    assertThat(replica.data()).doesNotExist();
    try (var left = Files.list(replica.data().getParent())) {
      assertThat(left).isEmpty();
    }
    assertThat(cluster.sql(primary, "SELECT count(*) FROM pg_replication_slots;")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"stderr", "csvlog"})
  void logIsShownWhereverTheServerWritesIt(String destination) throws IOException {
    Path logs = cluster.ownedFolder("logs");
    Node primary =
        cluster.node(
            11,
            settings ->
                settings.settings(
                    Map.of(
                        "fsync",
                        "off",
                        "logging_collector",
                        "on",
                        "log_destination",
                        destination,
                        "log_directory",
                        logs.toString())));
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
    cluster.stop(primary, "fast");
    cluster.append(primary, "pg_hba.conf", "nonsense\n");

    RunResult failed = cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary));

    assertThat(failed.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(failed.message()).contains(logs.toString(), "could not load pg_hba.conf");
  }

  @Test
  void whatTheCollectorWritesAfterTheStartHasFailedIsShown() throws IOException {
    Node primary = cluster.node(11);
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
    cluster.stop(primary, "fast");
    Path collector = Files.copy(Path.of("/bin/sh"), cluster.folder().resolve("postgres"));
    Path bin =
        cluster.binWith(
            "pg_ctl",
            """
            cd '%s'
            '%s' -c ': >runs; sleep 1; echo late words' >>../data.log 2>&1 &
            until [ -e runs ]; do sleep 0.01; done
            exit 1\
            """
                .formatted(primary.data(), collector));

    RunResult failed =
        cluster.become(
            cluster.again(primary, settings -> settings.binDirectory(bin)),
            Role.PRIMARY,
            TestCluster.founder(primary));

    assertThat(failed.message()).contains("late words");
  }

  /** The process id that the file holds was given to another program of the server's user. */
  @Test
  void staleLockFilesDoNotKeepTheServerFromStarting() throws IOException {
    Node primary = cluster.node(11);
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
    Path lock = primary.data().resolve("postmaster.pid");
    List<String> lines = new ArrayList<>(Files.readAllLines(lock));
    Path socketLock = Path.of(lines.get(4), ".s.PGSQL." + lines.get(3) + ".lock");
    cluster.stop(primary, "fast");
    String other =
        cluster
            .program(List.of("/bin/sh", "-c", "sleep 60 >/dev/null 2>&1 & echo $!"))
            .output()
            .strip();
    lines.set(0, other);
    Files.write(lock, lines);
    Files.write(socketLock, lines.subList(0, 5));

    RunResult started = cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary));
    boolean lives = ProcessHandle.of(Long.parseLong(other)).isPresent();
    cluster.signal(Long.parseLong(other), "TERM");

    assertDone(started);
    assertThat(lives).as("the other program lives").isTrue();

    cluster.stop(primary, "fast");
    Files.writeString(lock, "");
    Files.writeString(socketLock, "");
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
  }

  @Test
  void onlyAServerThatHasStartedIsBlamedForHavingNoSocket() throws IOException {
    Node primary = cluster.node(11);
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
    Path lock = primary.data().resolve("postmaster.pid");
    List<String> lines = Files.readAllLines(lock);
    String beginning = String.join("\n", lines.subList(0, 4)) + "\n\n";
    try {
      Files.writeString(lock, beginning);
      assertThat(cluster.engine(primary).probe().running()).isEqualTo(Probe.Running.UNKNOWN);
      assertThat(cluster.engine(primary).standing().answer())
          .as("a start that hangs there is to be taken for a hang")
          .isEqualTo(Standing.Answer.NO);

      Files.writeString(lock, beginning + "\n\nready\n");
      assertThatThrownBy(() -> cluster.engine(primary).probe())
          .hasMessageContaining("remove unix_socket_directories");
    } finally {
      Files.write(lock, lines);
    }
  }

  @ParameterizedTest
  @CsvSource({"shared_buffers, much", "shared_bufers, 1GB"})
  void aNewNodeRefusesAMistypedSettingBeforeItClaimsOrMakesAnything(String name, String value) {
    Node node = cluster.node(11, settings -> settings.settings(Map.of(name, value)));

    Report refused = cluster.init(node);

    assertThat(refused.outcome().exitCode()).isEqualTo(2);
    assertThat(refused.message()).contains('"' + name + '"', "Correct postgres.settings");
    assertThat(node.data().resolve("PG_VERSION")).doesNotExist();
    assertThat(cluster.init(cluster.node(12)).outcome()).isEqualTo(Outcome.DONE);
  }

  @Test
  void brokenSettingFailsTheStartWithTheServersMessage() {
    Node primary =
        cluster.node(11, settings -> settings.settings(Map.of("shared_preload_libraries", "gone")));

    RunResult failed = cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary));

    assertThat(failed.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(failed.message()).contains("could not access file \"gone\"");
    assertThat(cluster.engine(primary).probe().running()).isEqualTo(Probe.Running.NO);
  }

  @Test
  void promotedReplicaWritesAndItsOrderlyStoppedPrimaryFollowsIt() {
    Node old = cluster.node(11);
    Node next = cluster.node(12);
    assertDone(cluster.become(old, Role.PRIMARY, TestCluster.founder(old)));
    assertDone(cluster.become(next, Role.REPLICA, TestCluster.replicaOf(old, Optional.empty())));
    cluster.sql(old, "CREATE TABLE t AS SELECT 1 AS x;");
    assertDone(cluster.run(cluster.engine(old).stop()));

    RunResult promoted = cluster.run(cluster.engine(next).promote(TestCluster.founder(next)));
    cluster.sql(next, "INSERT INTO t VALUES (2);");
    RunResult followed =
        cluster.become(old, Role.REPLICA, TestCluster.replicaOf(next, Optional.empty()));

    assertDone(promoted);
    assertDone(followed);
    cluster.awaitSql(old, "SELECT sum(x) FROM t;", "3");
  }

  @Test
  void divergedFormerPrimaryIsRefusedAndAdvisedToRejoin() {
    Node old = cluster.node(11);
    Node next = cluster.node(12);
    assertDone(cluster.become(old, Role.PRIMARY, TestCluster.founder(old)));
    assertDone(cluster.become(next, Role.REPLICA, TestCluster.replicaOf(old, Optional.empty())));
    assertDone(cluster.run(cluster.engine(next).promote(TestCluster.founder(next))));
    cluster.sql(old, "CREATE TABLE lost AS SELECT 1 AS x;");

    RunResult running =
        cluster.become(old, Role.REPLICA, TestCluster.replicaOf(next, Optional.empty()));
    Probe.Running left = cluster.engine(old).probe().running();
    RunResult stopped =
        cluster.become(old, Role.REPLICA, TestCluster.replicaOf(next, Optional.empty()));

    assertThat(running.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(left).as("a second primary goes on writing").isEqualTo(Probe.Running.NO);
    assertThat(stopped.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(stopped.message()).contains("rejoin", "timeline 1", "timeline 2");
    assertThat(old.data().resolve("standby.signal")).doesNotExist();
  }

  @Test
  void standbyDataIsNotStartedAsPrimary() {
    Node primary = cluster.node(11);
    Node replica = cluster.node(12);
    assertDone(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)));
    assertDone(
        cluster.become(replica, Role.REPLICA, TestCluster.replicaOf(primary, Optional.empty())));

    RunResult refused = cluster.become(replica, Role.PRIMARY, TestCluster.founder(replica));

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("ec2cluster promote");
    assertThat(cluster.engine(replica).probe().role()).contains(Role.REPLICA);
  }

  private static void assertDone(RunResult result) {
    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
  }
}
