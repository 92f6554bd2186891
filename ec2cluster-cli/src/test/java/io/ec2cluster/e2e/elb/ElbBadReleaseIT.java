package io.ec2cluster.e2e.elb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.cli.DyingProgram.Signal;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.elb.Elb;
import io.ec2cluster.metadata.InstanceMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code elb roll} with a release that is bad, behind a real HAProxy. */
@Tag("ci")
@Timeout(300)
class ElbBadReleaseIT {
  private static final int SIZE = 3;
  private final Path folder;
  private final WebFleet fleet;

  ElbBadReleaseIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.fleet = WebFleet.start(folder, SIZE);
    Files.writeString(
        folder.resolve("undo.sh"),
        "cd ${0%/*}; test ! -e stuck || exit 1; rm -f broken$1 sick$1; echo $2 >>undone");
    Files.writeString(folder.resolve("undone"), "");
    configure("");
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  @Test
  void canaryThatFallsOverLaterCallsOffTheRestartThatWaitsForIt() throws Exception {
    // The canary dies after the roll's last look at it, just before the next restart asks for a
    // turn.
    Path remote = folder.resolve("remote.sh");
    Files.writeString(
        remote,
        "case \"$*\" in *.2\\ *restart*) until test -e ${0%/*}/go; do sleep 0.1; done ;; esac\n"
            + Files.readString(remote));
    ToolRun roll = fleet.startTool(3, "elb", "roll", "web").awaitOutput("web2 is begun");
    fleet.supervisorctl("stop", "web1");
    fleet.await("the canary to be down", () -> fleet.haproxy().inService("web") == 2);
    Files.writeString(folder.resolve("go"), "");

    assertThat(roll.await().expect(5).text("message"))
        .contains("web1 did not stay healthy", "rolled back: web1");
    assertRolledBack("web1");
    assertThat(List.of(fleet.starts(2), fleet.starts(3))).containsOnly(1);
  }

  @Test
  void failedRollbackSparesThoseThatServeAndIsContinuedAboveTheFloor() throws Exception {
    fleet.breakServer(2);
    Path stuck = Files.writeString(folder.resolve("stuck"), "");
    FleetMonitor monitor = new FleetMonitor(fleet);
    try (monitor;
        HttpLoad load = HttpLoad.start(fleet.door(), 50)) {
      assertThat(roll().expect(5).output())
          .contains("the rollback failed on web2", "not begun web1", "web --rollback");
      assertThat(roll().expect(3).output()).contains("--rollback completes");
      Files.delete(stuck);
      assertThat(roll("--resume").expect(5).text("message")).contains("now complete");
      load.stop();
      assertThat(load.failures()).isEmpty();
    }

    assertThat(monitor.least()).isEqualTo(2);
    assertRolledBack("web2", "web1");
  }

  @Test
  void killedRollAndKilledRollbackUndoTheChangeOnce() throws Exception {
    ToolRun roll = fleet.startTool(3, "elb", "roll", "web");
    fleet.await("the canary's restart", () -> fleet.starts(1) == 2);
    roll.process().destroyForcibly().waitFor();
    ToolRun rollback = fleet.startTool(2, "elb", "roll", "web", "--rollback");
    fleet.await("the restart after the rollback command", () -> fleet.starts(1) == 3);
    List<ProcessHandle> commands = rollback.process().descendants().toList();
    rollback.process().destroyForcibly().waitFor();
    commands.forEach(ProcessHandle::destroyForcibly);

    roll("--rollback").expect(0);

    assertRolledBack("web1");
  }

  @Test
  void interruptedWatchIsRepeatedAndHeedsTheHealthCommand() throws Exception {
    configure("health: [test, '!', -e, " + folder + "/sickNUMBER]");
    ToolRun roll =
        fleet.startTool(3, "elb", "roll", "web", "--watch", "1h").awaitOutput("healthy so far");
    roll.process().destroy();
    assertThat(roll.await().output()).contains("web --resume", "web --rollback");
    ToolRun resumed =
        fleet
            .startTool(3, "elb", "roll", "web", "--watch", "1h", "--resume")
            .awaitOutput("healthy so far");

    Files.writeString(folder.resolve("sick1"), "");

    assertThat(resumed.await().expect(5).text("message")).contains("sick1' exited with code 1");
    assertRolledBack("web1");
  }

  @Test
  void unreachableInstanceIsNoBadReleaseAndIsNeverRolledBack() throws Exception {
    Path unreachable = Files.writeString(folder.resolve("unreachable2"), "");
    assertThat(roll().expect(5).output()).contains("nothing was rolled back");
    Files.delete(unreachable);

    try (Ec2Cluster cluster =
        Ec2Cluster.builder()
            .configuration(folder.resolve("node3/config.yaml"))
            .metadata(() ->
                InstanceMetadata.of(Map.of("instance-id", "i-3", "local-ipv4", fleet.address(3))))
            .build()) {
      Elb.of(cluster).dryRun().roll("web", Elb.Roll::rollback).orThrow();
      assertThat(folder.resolve("undone")).isEmptyFile();
      Elb.of(cluster).roll("web", Elb.Roll::rollback).orThrow();
    }

    assertRolledBack("web1");
  }

  @Test
  void instanceThatCannotAskItsLoadBalancerIsNoBadRelease() throws IOException {
    Path remote = folder.resolve("remote.sh");
    Files.move(remote, folder.resolve("connect.sh"));
    Files.writeString(
        remote,
        """
        cd ${0%/*}
        case $1 in *.2) mv haproxy.sock away; trap 'mv away haproxy.sock' EXIT ;; esac
        sh connect.sh "$@"
        """);

    assertThat(roll().expect(5).output()).contains("exited with code 5", "nothing was rolled back");
    assertThat(folder.resolve("undone")).isEmptyFile();
  }

  @Test
  void instanceThatWasDownBeforeIsNoBadRelease() throws Exception {
    configure("quorum: 1/3");
    fleet.breakServer(2);
    fleet.supervisorctl("stop", "web2");
    fleet.await("web2 to be down", () -> fleet.haproxy().inService("web") == 2);

    assertThat(roll("--parallel", "1").expect(5).output()).contains("web2 was already down");
    assertThat(folder.resolve("undone")).isEmptyFile();
  }

  @Test
  void failureInTheLastWatchIsRolledBackWhateverTheRestartsTolerate() throws Exception {
    configure("quorum: 1/3");
    // Dies before its last step, so that only the watch is left to resume.
    fleet.dying(3, Signal.KILL, Moment.AFTER, 2, "elb", "roll", "web");
    ToolRun roll =
        fleet
            .startTool(3, "elb", "roll", "web", "--resume", "--watch", "1h", "--max-failures", "4")
            .awaitOutput("healthy so far");

    fleet.supervisorctl("stop", "all");

    assertThat(roll.await().expect(5).text("message")).contains("rolled back: ");
    assertThat(Files.readAllLines(folder.resolve("undone")))
        .containsExactlyInAnyOrder("web1", "web2", "web3");
    assertThat(fleet.haproxy().inService("web")).isEqualTo(SIZE);
  }

  @Test
  void toleratedFailureInTheLastWatchRollsNothingBack() throws Exception {
    configure("quorum: 1/3");
    fleet.dying(3, Signal.KILL, Moment.AFTER, 2, "elb", "roll", "web");
    ToolRun roll =
        fleet
            .startTool(3, "elb", "roll", "web", "--resume", "--watch", "15s", "--max-failures", "2")
            .awaitOutput("healthy so far");

    fleet.supervisorctl("stop", "web2");

    assertThat(roll.await().expect(5).output()).contains("web2 did not stay", "nothing was rolled");
    assertThat(folder.resolve("undone")).isEmptyFile();
    assertThat(fleet.run(3, "elb", "status").expect(10).output()).contains("roll-stopped");
  }

  @Test
  void canaryWhoseProcessIsStartedAgainIsRolledBack() throws Exception {
    ToolRun roll =
        fleet.startTool(3, "elb", "roll", "web", "--watch", "1h").awaitOutput("healthy so far");

    // Keeps the load balancer from noticing first.
    fleet.haproxy().ask("disable health web/web1");
    fleet.supervisorctl("restart", "web1");
    roll.awaitOutput("web1: failed");
    fleet.haproxy().ask("enable health web/web1");

    assertThat(roll.await().expect(5).text("message")).contains("its process ");
    assertRolledBack("web1");
  }

  @Test
  void oldProcessThatKeepsThePortFailsEveryRestart() throws Exception {
    Files.writeString(folder.resolve("forks1"), "");
    fleet.run(1, "elb", "restart", "web1").expect(0);
    long script = Long.parseLong(fleet.supervisorctl("pid", "web1").strip());
    List<ProcessHandle> old = ProcessHandle.of(script).orElseThrow().descendants().toList();
    Files.writeString(folder.resolve("release1"), "patient");
    try {
      // The second time, the old process no longer descends from supervisor.
      for (int i = 0; i < 2; i++) {
        assertThat(fleet.run(1, "elb", "restart", "web1").expect(5).text("message"))
            .contains("the old release still serves", Long.toString(old.getFirst().pid()));
      }
    } finally {
      script = Long.parseLong(fleet.supervisorctl("pid", "web1").strip());
      ProcessHandle.of(script).orElseThrow().descendants().forEach(ProcessHandle::destroyForcibly);
      old.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private ToolResult roll(String... options) {
    return fleet.run(
        3,
        Stream.concat(Stream.of("elb", "roll", "web"), Stream.of(options)).toArray(String[]::new));
  }

  private void configure(String more) throws IOException {
    for (int i = 1; i <= SIZE; i++) {
      fleet.configure(
          i,
          "rollback: [sh, %s/undo.sh, 'NUMBER', '{{service}}']\n%s"
              .formatted(folder, more)
              .replace("NUMBER", Integer.toString(i)),
          fleet.remote());
    }
  }

  private void assertRolledBack(String... services) throws IOException {
    // The others follow, because the release is on their disks.
    assertThat(Files.readAllLines(folder.resolve("undone")))
        .startsWith(services)
        .containsExactlyInAnyOrder("web1", "web2", "web3");
    assertThat(fleet.haproxy().inService("web")).isEqualTo(SIZE);
    assertThat(roll("--rollback").expect(2).output()).contains("no roll was left unfinished");
  }
}
