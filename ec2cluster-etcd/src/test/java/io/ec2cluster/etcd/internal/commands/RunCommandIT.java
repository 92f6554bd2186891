package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.Eventually;
import io.ec2cluster.etcd.NodeFixture;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdSilence;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code etcd run} on several nodes, with real etcd. */
@Timeout(600)
class RunCommandIT {
  private static final String A = "127.72.0.1";
  private static final String B = "127.72.0.2";
  private static final String C = "127.72.0.3";
  private static final String D = "127.72.0.4";
  private static final int KEYS = 50;

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  @Tag("ci")
  void threeFoundOneClusterAndOneThatLosesEverythingIsReplaced(Path binary, @TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3", binary)) {
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.run("i-3", C);
      EtcdId cluster = fixture.awaitMembers(Map.of("i-1", A, "i-2", B, "i-3", C));
      for (int i = 0; i < KEYS; i++) {
        fixture.api(A).put("key-" + i, "value-" + i);
      }
      NodeFixture.Output healthy = fixture.ask("status", "i-1", A);
      assertThat(healthy.json()).contains("\"state\" : \"healthy\"");
      assertThat(healthy.exitCode()).isZero();

      fixture.kill("i-3");
      OwnedFiles.deleteTree(fixture.data("i-3"));
      fixture.run("i-4", D);

      assertThat(fixture.awaitMembers(Map.of("i-1", A, "i-2", B, "i-4", D))).isEqualTo(cluster);
      for (int i = 0; i < KEYS; i++) {
        assertThat(fixture.api(D).get("key-" + i)).contains("value-" + i);
      }
      assertThat(fixture.ask("members", "i-4", D).json())
          .contains("\"name\" : \"i-4\"", "\"state\" : \"leader\"")
          .doesNotContain("\"name\" : \"i-3\"", "learner");
    }
  }

  @Test
  void listedMembersFoundAndOneThatLosesItsDiskComesBack(@TempDir Path directory)
      throws IOException, InterruptedException {
    String group = "group: {members: [%s, %s, %s]}".formatted(A, B, C);
    Map<String, String> all = Map.of(A, A, B, B, C, C);
    try (NodeFixture fixture = new NodeFixture(directory, group)) {
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.run("i-3", C);
      EtcdId cluster = fixture.awaitMembers(all);
      fixture.api(A).put("key", "value");

      fixture.kill("i-2");
      OwnedFiles.deleteTree(fixture.data("i-2"));
      EtcdId lost = fixture.api(A).members().findByPeerUrl(fixture.peerUrl(B)).orElseThrow().id();
      fixture.run("i-2", B);

      Eventually.holds(
          "the lost entry is gone",
          NodeFixture.TIMEOUT,
          () -> fixture.api(A).members().find(lost).isEmpty());
      assertThat(fixture.awaitMembers(all)).isEqualTo(cluster);
      assertThat(fixture.api(B).get("key")).contains("value");
    }
  }

  @Test
  @Tag("ci")
  void terminationStopsEtcdAndAKilledServiceIsFollowedByOneThatTakesItsEtcdOver(
      @TempDir Path directory) throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1")) {
      fixture.run("i-1", A);
      EtcdId cluster = fixture.awaitMembers(Map.of("i-1", A));
      fixture.api(A).put("key", "value");
      EtcdId member = fixture.api(A).status().memberId();

      fixture.killService("i-1");
      assertThat(fixture.api(A).get("key")).contains("value");
      fixture.run("i-1", A);
      Eventually.holds(
          "the new service knows of it",
          NodeFixture.TIMEOUT,
          () -> fixture.logText("i-1").contains("taking over the etcd"));
      assertThat(fixture.terminate("i-1")).isEqualTo(143);
      assertThat(Files.exists(fixture.data("i-1"))).isTrue();
      Eventually.holds(
          "etcd is stopped",
          NodeFixture.TIMEOUT,
          () -> {
            try {
              fixture.api(A).status();
              return false;
            } catch (EtcdSilence stopped) {
              return true;
            }
          });

      fixture.run("i-1", A);
      assertThat(fixture.awaitMembers(Map.of("i-1", A))).isEqualTo(cluster);
      assertThat(fixture.api(A).status().memberId()).isEqualTo(member);
      assertThat(fixture.api(A).get("key")).contains("value");
    }
  }

  @Test
  void aProgramThatIsNotEtcdIsRefused(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1", Path.of("/bin/true"))) {
      NodeFixture.Output refused = fixture.ask("run", "i-1", A);

      assertThat(refused.exitCode()).isEqualTo(2);
      assertThat(fixture.logText("i-1")).contains("/bin/true --version", "expected etcd 3.4");
    }
  }
}
