package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdGateway;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Recovery from a lost quorum through the Java API, with real etcd. */
@Tag("ci")
@Timeout(400)
class RecoverIT {
  private static final String A = "127.75.0.51";
  private static final String B = "127.75.0.52";
  private static final String C = "127.75.0.53";
  private static final String D = "127.75.0.54";

  private final Path directory;

  RecoverIT(@TempDir Path directory) {
    this.directory = directory;
  }

  private static EtcdId found(NodeFixture fixture, Map<String, String> nodes)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> node : nodes.entrySet()) {
      fixture.run(node.getKey(), node.getValue());
    }
    return fixture.awaitMembers(nodes);
  }

  private static String recover(NodeFixture fixture, int exitCode, String... poweredOff)
      throws IOException, InterruptedException {
    NodeFixture.Output output = fixture.ask("recover", "operator", "127.75.0.59", poweredOff);
    assertThat(output.exitCode())
        .as(output.json() + fixture.logText("operator"))
        .isEqualTo(exitCode);
    return output.json();
  }

  @Test
  void aReplacementJoinsTheSurvivorAndNoWriteIsLost() throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 2")) {
      EtcdId lost = found(fixture, Map.of("i-1", A, "i-2", B));
      Writer writer = new Writer(fixture.api(B));
      fixture.await("some are written", () -> writer.count() > 20);
      fixture.kill("i-2");
      writer.end();
      fixture.run("i-3", C);

      assertThat(recover(fixture, 0)).contains("has the data of i-1");

      assertThat(fixture.awaitMembers(Map.of("i-1", A, "i-3", C))).isNotEqualTo(lost);
      writer.requireAll(fixture.api(C));
      assertThat(recover(fixture, 3)).contains("answers with a quorum");
    }
  }

  @Test
  void theNewestSurvivorCountsThoughItAndTheCommandAreKilled()
      throws IOException, InterruptedException {
    Map<String, String> all = Map.of("i-1", A, "i-2", B, "i-3", C, "i-4", D);
    try (NodeFixture fixture = new NodeFixture(directory, "size: 4\n  grace: 1h")) {
      found(fixture, all);
      fixture.terminate("i-1");
      fixture.api(B).put("key", "late");
      fixture.kill("i-3");
      fixture.kill("i-4");
      // Without a leader, nobody brings the first node up to date.
      fixture.await("nobody leads", () -> fixture.api(B).status().leader().equals(EtcdId.NONE));
      fixture.run("i-1", A);
      assertThat(fixture.ask("status", "i-2", B).json()).contains("run 'ec2cluster etcd recover'");
      assertThat(fixture.ask("recover-dry", "i-2", B).exitCode()).isZero();
      assertThat(fixture.ask("status", "i-2", B).json())
          .contains("\"generation\" : 1")
          .doesNotContain("under way");

      Process first = fixture.start("recover", "first", A, fixture.log("first"));
      try {
        fixture.await(
            "it rebuilds", () -> fixture.logText("i-2").contains("making the new cluster"));
      } finally {
        first.destroyForcibly().waitFor();
      }
      fixture.killService("i-2");
      fixture.run("i-2", B);
      recover(fixture, 0);

      // The lost members return with their old data.
      fixture.run("i-3", C);
      fixture.run("i-4", D);
      fixture.awaitMembers(all);
      assertThat(fixture.api(A).get("key")).contains("late");
    }
  }

  @Test
  void aSilentMajorityIsGivenUpOnlyByNameAndJoinsWhenItWakes()
      throws IOException, InterruptedException {
    Map<String, String> all = Map.of(A, A, B, B, C, C);
    try (NodeFixture fixture =
        new NodeFixture(directory, "group: {members: [%s, %s, %s]}".formatted(A, B, C))) {
      EtcdId lost = found(fixture, all);
      fixture.api(A).put("key", "value");
      fixture.freeze(B);
      fixture.freeze(C);

      assertThat(recover(fixture, 3)).contains("may be a quorum", "--powered-off " + B);
      assertThat(fixture.api(A).status().clusterId()).isEqualTo(lost);
      assertThat(recover(fixture, 0, B, C)).contains("1 of 3 nodes vote");

      fixture.thaw(B);
      fixture.thaw(C);
      assertThat(fixture.awaitMembers(all)).isNotEqualTo(lost);
      assertThat(fixture.api(C).get("key")).contains("value");
    }
  }

  @Test
  void theOldDataServesIfTheSourceIsLostBeforeAnyoneHasJoined()
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 2")) {
      found(fixture, Map.of("i-1", A, "i-2", B));
      fixture.api(B).put("key", "value");
      fixture.kill("i-2");
      recover(fixture, 0);
      fixture.kill("i-1");
      fixture.run("i-2", B);
      fixture.await("its data is aside", () -> Files.notExists(fixture.data("i-2")));

      assertThat(recover(fixture, 3)).contains("data.aside-", "--accept-data-loss");
      assertThat(fixture.ask("recover-with-loss", "operator", C).json())
          .contains("has the data of i-2");

      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A, "i-2", B));
      assertThat(fixture.api(A).get("key")).contains("value");
    }
  }

  @Test
  void corruptDataAndKeysOfTheOldApiAreNotPassedOverInSilence()
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 2\n  extra-args: [--enable-v2]")) {
      found(fixture, Map.of("i-1", A, "i-2", B));
      RealEtcd.raiseAlarm(fixture.clientUrl(A), fixture.api(A).status().memberId(), "CORRUPT");
      fixture.kill("i-2");
      fixture.await("nobody leads", () -> fixture.api(A).status().leader().equals(EtcdId.NONE));

      assertThat(recover(fixture, 3)).contains("--enable-v2", "--accept-data-loss");
      NodeFixture.Output forced = fixture.ask("recover-with-loss", "operator", C);
      assertThat(forced.exitCode()).isEqualTo(3);
      assertThat(forced.json()).contains("i-1: etcd has raised the alarm CORRUPT");
    }
  }

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  void withTlsAndUsers(Path etcd) throws IOException, InterruptedException {
    new TestAuthority(directory, "ca")
        .issue(
            "node",
            "/O=nodes",
            60,
            "subjectAltName=IP:%s,IP:%s,IP:%s,IP:127.0.0.1".formatted(A, B, C),
            "extendedKeyUsage=serverAuth,clientAuth");
    Files.writeString(directory.resolve("password"), "word");
    String settings =
        "size: 2\n  tls: {cert: %1$s/node.pem, key: %1$s/node.key, ca: %1$s/ca.pem}\n  auth: {user: root, password: \"file:%1$s/password\"}"
            .formatted(directory);
    try (NodeFixture fixture =
        new NodeFixture(directory, settings, etcd, "https", EtcdGateway.access(Time.system()))) {
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.await(
          "both serve",
          () ->
              fixture.logText("i-1").contains("for clients")
                  && fixture.logText("i-2").contains("for clients"));
      for (String words :
          List.of(
              "get key",
              "user add root:word",
              "user grant-role root root",
              "auth enable",
              "--user=root:word put key value")) {
        etcdctl(fixture, A, words);
      }
      fixture.kill("i-2");
      fixture.run("i-3", C);
      fixture.await("it waits", () -> fixture.logText("i-3").contains("ec2cluster etcd recover"));
      assertThat(fixture.ask("status", "i-1", A).json()).contains("ec2cluster etcd recover");

      assertThat(recover(fixture, 0)).contains("2 of 2 nodes vote");

      assertThat(etcdctl(fixture, C, "--user=root:word get key")).contains("key\nvalue");
      assertThat(etcdctl(fixture, C, "get key")).contains("Error").doesNotContain("value");
      assertThat(etcdctl(fixture, C, "--user=root:word watch --rev=1000 key"))
          .contains("compacted");
    }
  }

  private String etcdctl(NodeFixture fixture, String address, String words) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "timeout",
                "40",
                "etcdctl",
                "--command-timeout=30s",
                "--dial-timeout=30s",
                "--cacert=ca.pem",
                "--cert=node.pem",
                "--key=node.key",
                "--endpoints=" + fixture.clientUrl(address)));
    command.addAll(List.of(words.split(" ", -1)));
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
