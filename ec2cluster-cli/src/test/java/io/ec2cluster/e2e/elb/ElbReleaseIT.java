package io.ec2cluster.e2e.elb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code elb roll} with {@code elb.deploy} and {@code elb.version}, behind a real HAProxy. */
@Tag("ci")
@Timeout(300)
class ElbReleaseIT {
  private static final int SIZE = 3;
  private final Path folder;
  private final WebFleet fleet;

  ElbReleaseIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.fleet = WebFleet.start(folder, SIZE);
    Files.writeString(
        folder.resolve("deploy.sh"),
        "cd ${0%/*}; test ! -e full$1 || exit 28; test -e idle$1 || echo $2 >release$1");
    for (int i = 1; i <= SIZE; i++) {
      fleet.configure(
          i,
          """
          quorum: 1/3
          deploy: [sh, %1$s/deploy.sh, '%2$d', '{{release}}']
          version: [cat, %1$s/serving%2$d]
          """
              .formatted(folder, i),
          fleet.remote());
    }
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  @Test
  void releaseThatFailsItsRequestsGetsNoFurtherThanItsCanary() throws IOException {
    try (HttpLoad _ = HttpLoad.start(fleet.door(), 100)) {
      assertThat(roll("--release", "errors", "--watch", "1h").expect(5).text("message"))
          .contains("web1 did not stay healthy (it has failed ", "rolled back: web1");
    }

    assertThat(serving()).containsOnly("v1");
    assertThat(folder.resolve("release1")).hasContent("v1");
    assertThat(folder.resolve("release2")).doesNotExist();
  }

  @Test
  void instanceThatReportsAnotherReleaseStopsTheRoll() throws IOException {
    roll().expect(2);
    roll("--release", "v2; reboot").expect(2);
    Files.writeString(folder.resolve("idle2"), "");

    assertThat(roll("--release", "v2", "--parallel", "1").expect(5).output())
        .contains("expected to print 'v2', but printed 'v1'", "rolled back: ");
    assertThat(serving()).containsOnly("v1");
  }

  @Test
  void instanceThatCannotInstallTheReleaseRollsNothingBack() throws IOException {
    Path full = Files.writeString(folder.resolve("full3"), "");

    assertThat(roll("--release", "v2", "--parallel", "1").expect(5).text("message"))
        .doesNotContain("rollback", "restart failed");
    assertThat(serving()).containsExactly("v2", "v2", "v1");

    Files.delete(full);
    roll("--resume").expect(0);
    assertThat(serving()).containsOnly("v2");
  }

  @Test
  void failedDeployIsNamedThoughTheInstanceReturns() throws IOException {
    Path config = folder.resolve("node1/config.yaml");
    Files.writeString(
        config, Files.readString(config).replace("  quorum:", "  health: ['true']\n  quorum:"));
    Files.writeString(folder.resolve("full1"), "");

    ToolResult restart = fleet.run(1, "elb", "restart", "web1", "--release", "v2").expect(5);

    assertThat(restart.text("message"))
        .containsIgnoringCase("deploy and restart web1")
        .contains("back in its load balancers");
    assertThat(restart.output()).doesNotContain("restart failed");
    assertThat(fleet.isTakenOut(1)).isFalse();
  }

  @Test
  void rollbackAfterAnewReturnsToTheReleaseBeforeBothRolls() throws IOException {
    Path unreachable = Files.writeString(folder.resolve("unreachable3"), "");
    roll("--release", "errors", "--parallel", "1").expect(5);
    assertThat(serving()).containsExactly("errors", "errors", "v1");
    Files.delete(unreachable);
    Path full = Files.writeString(folder.resolve("full1"), "");
    roll("--anew", "--release", "v3", "--parallel", "1").expect(5);
    assertThat(serving()).containsExactly("errors", "errors", "v3");
    Files.delete(full);

    roll("--rollback").expect(0);

    assertThat(serving()).containsOnly("v1");
  }

  @Test
  void rollbackCommandIsNotUsedToReturnToAnUnfinishedRelease() throws IOException {
    for (int i = 1; i <= SIZE; i++) {
      Path config = folder.resolve("node%d/config.yaml".formatted(i));
      Files.writeString(
          config, Files.readString(config).replace("  quorum:", "  rollback: ['true']\n  quorum:"));
    }
    Files.writeString(folder.resolve("unreachable2"), "");
    roll("--release", "errors", "--parallel", "1").expect(5);

    assertThat(roll("--anew", "--release", "v3", "--dry-run").expect(0).output())
        .contains("A bad release is only stopped");
  }

  /** The command goes back one release: from v2 to v1, and from v1 to v0. */
  private void rollBackByCommand(String more) throws IOException {
    Files.writeString(
        folder.resolve("back.sh"),
        "cd ${0%/*}; grep -qs v2 release$1 && r=v1 || r=v0; echo $r >release$1; " + more);
    for (int i = 1; i <= SIZE; i++) {
      Path config = folder.resolve("node%d/config.yaml".formatted(i));
      Files.writeString(
          config,
          Files.readString(config)
              .replace(
                  "  quorum:",
                  "  rollback: [sh, %s/back.sh, '%d']\n  health: ['true']\n  quorum:"
                      .formatted(folder, i)));
    }
  }

  @Test
  void rollbackCommandDoesNotUndoADeployThatHasChangedNothing() throws IOException {
    rollBackByCommand("");
    Files.writeString(folder.resolve("full2"), "");
    roll("--release", "v2", "--parallel", "1").expect(5);
    assertThat(serving()).containsExactly("v2", "v1", "v1");

    roll("--rollback").expect(0);

    assertThat(serving()).containsOnly("v1");
    assertThat(folder.resolve("release2")).doesNotExist();
  }

  @Test
  void rollbackCommandThatFailsAfterItsWorkIsNotRepeated() throws IOException {
    rollBackByCommand("exit 1");
    Files.writeString(folder.resolve("unreachable2"), "");
    roll("--release", "v2", "--parallel", "1").expect(5);
    Files.delete(folder.resolve("unreachable2"));
    roll("--rollback").expect(5);

    roll("--rollback").expect(0);

    assertThat(serving()).containsOnly("v1");
  }

  @Test
  void instanceThatARollbackLeavesWithAThirdReleaseStaysOut() throws IOException {
    rollBackByCommand("echo v0 >release$1");
    Files.writeString(folder.resolve("unreachable2"), "");
    roll("--release", "v2", "--parallel", "1").expect(5);
    Files.delete(folder.resolve("unreachable2"));

    roll("--rollback").expect(5);

    assertThat(serving()).containsExactly("v0", "v1", "v1");
    assertThat(fleet.isTakenOut(1)).isTrue();
  }

  @Test
  void statusNamesAnInstanceWhoseRequestsHang() throws IOException {
    fleet.run(1, "elb", "restart", "web1", "--release", "stuck").expect(0);

    try (HttpLoad _ = HttpLoad.start(fleet.door(), 100)) {
      assertThat(status().expect(10).output())
          .contains("instance-failing", "web1 has left ")
          .doesNotContain("web2 has", "web3 has");
    }
  }

  @Test
  void instanceThatJoinsGetsTheReleaseAndOneThatLeavesIsPassedOver() throws IOException {
    String third = fleet.address(3) + ":" + fleet.port();
    remove("web3");
    ToolRun roll =
        fleet
            .startTool(1, "elb", "roll", "web", "--release", "v2", "--watch", "5s")
            .awaitOutput("healthy so far");
    fleet.haproxy().ask("add server web/web3 " + third + " check inter 300ms");
    fleet.haproxy().ask("enable health web/web3; enable server web/web3");
    remove("web2");

    assertThat(roll.await().expect(0).output()).contains("joined during the roll: web3");
    assertThat(serving()).containsExactly("v2", "v1", "v2");
  }

  @Test
  void instanceThatAFlagFileHoldsKeepsTheRollUnfinishedAndStatusSaysSo() throws IOException {
    Path config = folder.resolve("node2/config.yaml");
    Files.writeString(config, Files.readString(config).replace("/flag\n", "/flag2\n"));
    Path flag = Files.writeString(folder.resolve("flag2"), "");

    assertThat(roll("--release", "v2").expect(5).text("message")).contains("still serves on web2");
    assertThat(status().expect(0).output()).contains("roll-unfinished");
    Files.delete(flag);
    roll("--resume", "--release", "v3").expect(2);
    roll("--resume").expect(0);

    assertThat(serving()).containsOnly("v2");
    assertThat(status().expect(0).output()).doesNotContain("roll-unfinished");
  }

  @Test
  void statusNamesInstancesThatFailOrAreOut() throws Exception {
    fleet.run(1, "elb", "restart", "web1", "--release", "errors").expect(0);
    try (HttpLoad _ = HttpLoad.start(fleet.door(), 100)) {
      assertThat(status().expect(10).output()).contains("instance-failing", "web1 has just failed");
    }

    fleet.run(2, "elb", "deregister").expect(0);
    fleet.supervisorctl("stop", "all");
    fleet.await("all to be down", () -> fleet.haproxy().inService("web") == 0);
    assertThat(status().expect(10).output())
        .contains("below-floor", "reports web3 as DOWN", "web2 is kept out");
  }

  @Test
  void releaseThatAnswersNothingGetsNoFurtherThanItsCanary() throws IOException {
    try (HttpLoad _ = HttpLoad.start(fleet.door(), 100)) {
      assertThat(roll("--release", "hangs", "--watch", "1h").expect(5).text("message"))
          .contains("web1 did not stay healthy (it has left ", "rolled back: web1");
    }

    assertThat(serving()).containsOnly("v1");
  }

  @Test
  void rollbackDoesNotWaitForAnotherInstancesLongRequest()
      throws IOException, InterruptedException {
    HttpRequest slow =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d/slow/%s".formatted(fleet.door(), fleet.address(2))))
            .build();
    Path second = folder.resolve("node2/config.yaml");
    Files.writeString(
        second, Files.readString(second).replace("drain-timeout: 20s", "drain-timeout: 4m"));
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      for (int i = 0; i < 2 * SIZE; i++) {
        var _ = client.sendAsync(slow, HttpResponse.BodyHandlers.discarding());
      }
      ToolRun roll =
          fleet.startTool(
              3, "elb", "roll", "web", "--release", "v2", "--watch", "1s", "--parallel", "1");
      fleet.await("web2 to drain", () -> fleet.isTakenOut(2));
      fleet.supervisorctl("stop", "web1");

      assertThat(roll.await().expect(5).text("message")).contains("rolled back: web1");
      assertThat(fleet.starts(2)).isOne();
      assertThat(fleet.haproxy().ask("show stat")).containsPattern("(?m)^web,web2,0,0,[1-9]");
    } finally {
      client.shutdownNow();
    }
  }

  @Test
  void monitorReportsAnInstanceThatIsOut() throws IOException {
    fleet.run(2, "elb", "deregister").expect(0);
    fleet.run(1, "elb", "monitor", "--listen", "2382").expect(2);
    String address = "127.0.0.1:" + LoopbackPorts.free();

    ToolRun monitor = fleet.startTool(1, "elb", "monitor", "--listen", address);
    try {
      fleet.await(
          "the warning",
          () ->
              Resources.toString(
                      URI.create("http://" + address + "/metrics").toURL(), StandardCharsets.UTF_8)
                  .contains("engine=\"elb\",check=\"instance-out\",severity=\"warning\"} 1"));
    } finally {
      monitor.process().destroy();
    }
    assertThat(monitor.await().exitCode()).isEqualTo(143);
  }

  private void remove(String server) throws IOException {
    fleet.haproxy().ask("disable server web/" + server);
    fleet.await(
        server + " to be removed",
        () -> fleet.haproxy().ask("del server web/" + server).contains("deleted"));
  }

  private ToolResult status() {
    return fleet.run(1, "elb", "status");
  }

  private ToolResult roll(String... options) {
    return fleet.run(
        1,
        Stream.concat(Stream.of("elb", "roll", "web"), Stream.of(options)).toArray(String[]::new));
  }

  private List<String> serving() throws IOException {
    List<String> releases = new ArrayList<>();
    for (int i = 1; i <= SIZE; i++) {
      releases.add(Files.readString(folder.resolve("serving" + i)));
    }
    return releases;
  }
}
