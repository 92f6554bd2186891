package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.BuiltEtcd;
import io.ec2cluster.etcd.Eventually;
import io.ec2cluster.etcd.NodeFixture;
import io.ec2cluster.etcd.NodeProgram;
import io.ec2cluster.etcd.RealEtcd;
import io.ec2cluster.etcd.Writer;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of real etcd 3.4 that becomes one of 3.5 while it is written to. */
@Tag("ci")
@Timeout(600)
class UpgradeCommandIT {
  private static final String A = "127.77.0.1";
  private static final String B = "127.77.0.2";
  private static final String C = "127.77.0.3";

  @Test
  void everyMemberIsUpgradedFromOnePlaceAndNoAcknowledgedWriteIsLost(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path program = directory.resolve("program");
    RealEtcd.install(RealEtcd.packaged(), program);
    Path remote = directory.resolve("remote");
    String group = "size: 3\nremote: [" + remote + "]";
    Map<String, String> nodes = Map.of("i-1", A, "i-2", B, "i-3", C);
    try (NodeFixture fixture = new NodeFixture(directory, group, program)) {
      writeRemote(remote, directory);
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.run("i-3", C);
      EtcdId cluster = fixture.awaitMembers(nodes);

      RealEtcd.install(BuiltEtcd.version(BuiltEtcd.V3_6).etcd(), program);
      NodeFixture.Output tooFar = fixture.ask("upgrade", "i-1", A);
      assertThat(tooFar.exitCode()).isEqualTo(3);
      assertThat(fixture.logText("i-1") + tooFar.json())
          .contains("from 3.4.23 to 3.6.16 is more than one minor version: go by way of 3.5");
      assertThat(versions(fixture)).containsOnly("3.4.23");

      RealEtcd.install(BuiltEtcd.version(BuiltEtcd.V3_5).etcd(), program);
      Writer writer = new Writer(fixture.api(A), fixture.api(B), fixture.api(C));
      NodeFixture.Output upgraded;
      try {
        upgraded = fixture.ask("upgrade-all", "i-1", A);
      } finally {
        writer.end();
      }
      assertThat(upgraded.exitCode()).as(upgraded.json() + fixture.logText("i-1")).isZero();
      assertThat(versions(fixture)).containsOnly("3.5.35");
      assertThat(fixture.awaitMembers(nodes)).isEqualTo(cluster);
      writer.requireAll(fixture.api(B));

      NodeFixture.Output again = fixture.ask("upgrade", "i-2", B);
      assertThat(again.exitCode()).isZero();
      assertThat(fixture.logText("i-2")).contains("runs 3.5.35 already");
    }
  }

  @Test
  void aMemberIsNotRestartedWhileAnotherIsDown(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path program = directory.resolve("program");
    RealEtcd.install(RealEtcd.packaged(), program);
    // The others must not remove the dead member before the command has probed.
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3\n  grace: 1h", program)) {
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.run("i-3", C);
      fixture.awaitMembers(Map.of("i-1", A, "i-2", B, "i-3", C));
      fixture.kill("i-3");
      RealEtcd.install(BuiltEtcd.version(BuiltEtcd.V3_5).etcd(), program);

      NodeFixture.Output refused = fixture.ask("upgrade", "i-1", A);

      assertThat(refused.exitCode()).as(refused.json() + fixture.logText("i-1")).isEqualTo(3);
      assertThat(fixture.logText("i-1") + refused.json()).contains("i-3 does not answer");
      assertThat(fixture.api(A).status().version()).isEqualTo("3.4.23");
    }
  }

  @Test
  void replacedByNodesWithBothProgramsTheClusterIsUpgradedWhenAllOfThemAreThere(
      @TempDir Path directory) throws IOException, InterruptedException {
    Path earlier = RealEtcd.packaged();
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3", earlier)) {
      Map<String, String> nodes = new LinkedHashMap<>(Map.of("i-1", A, "i-2", B, "i-3", C));
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.run("i-3", C);
      EtcdId cluster = fixture.awaitMembers(nodes);
      fixture.api(A).put("key", "value");
      fixture.change(
          BuiltEtcd.version(BuiltEtcd.V3_5).etcd(), "size: 3\n  previous-binary: " + earlier);

      for (int i = 1; i <= 3; i++) {
        if (i > 1) {
          Eventually.holds(
              "the first of the new ones waits for the rest of the old ones",
              NodeFixture.TIMEOUT,
              () -> fixture.logText("i-4").contains("could run it too"));
        }
        assertThat(fixture.logText("i-4")).doesNotContain("restarting etcd with");
        fixture.kill("i-" + i);
        nodes.remove("i-" + i);
        String address = "127.77.0." + (i + 3);
        nodes.put("i-" + (i + 3), address);
        fixture.run("i-" + (i + 3), address);
        assertThat(fixture.awaitMembers(nodes)).isEqualTo(cluster);
      }
      Eventually.holds(
          "all run the new version",
          NodeFixture.TIMEOUT,
          () -> {
            for (String address : nodes.values()) {
              if (!fixture.api(address).status().version().equals(BuiltEtcd.V3_5)) {
                return false;
              }
            }
            return true;
          });

      assertThat(fixture.awaitMembers(nodes)).isEqualTo(cluster);
      EtcdApi member = fixture.api("127.77.0.5");
      assertThat(member.get("key")).contains("value");
      Eventually.holds(
          "nothing of the upgrade is left",
          NodeFixture.TIMEOUT,
          () ->
              member.get("ec2cluster/program/i-4").isEmpty()
                  && member.get("ec2cluster/program/i-5").isEmpty()
                  && member.get("ec2cluster/program/i-6").isEmpty());
    }
  }

  private static List<String> versions(NodeFixture fixture) throws InterruptedException {
    return List.of(
        fixture.api(A).status().version(),
        fixture.api(B).status().version(),
        fixture.api(C).status().version());
  }

  /** What reaches another node: it runs the command that it is given, as that node. */
  private static void writeRemote(Path script, Path directory) throws IOException {
    Files.writeString(
        script,
        """
        #!/bin/sh
        case $1 in
          %s) node=i-1 ;;
          %s) node=i-2 ;;
          %s) node=i-3 ;;
        esac
        shift
        [ "$*" = "ec2cluster etcd upgrade --timeout 60s" ] || { echo "unexpected: $*" >&2; exit 99; }
        exec %s -cp '%s' %s upgrade %s/$node/config.yaml %s/$node/metadata.json
        """
            .formatted(
                A,
                B,
                C,
                Path.of(System.getProperty("java.home"), "bin", "java"),
                System.getProperty("java.class.path"),
                NodeProgram.class.getName(),
                directory,
                directory));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
