package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdRefusal;
import io.ec2cluster.etcd.internal.cluster.DatabaseSpace;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clusters that become sound again without a person. */
@Tag("ci")
@Timeout(300)
class UpkeepIT {
  private static final Map<String, String> NODES =
      Map.of("i-1", "127.81.0.1", "i-2", "127.81.0.2", "i-3", "127.81.0.3");
  private static final String A = "127.81.0.1";
  private static final String B = "127.81.0.2";
  private static final String C = "127.81.0.3";
  private static final String RIGHT = "balance=1000000";
  private static final String QUOTA = "\n  extra-args: [--quota-backend-bytes=4194304]";

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  void aDamagedLeaderIsReplacedAndNoOtherMember(Path binary, @TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3", binary)) {
      found(fixture, NODES);
      awaitAgreement(fixture, directory);
      fixture.api(A).put("account", RIGHT);
      // As in an idle cluster after an hour.
      fixture.api(A).store().compact(fixture.api(A).store().revision());
      List<ClusterMember> before = fixture.api(A).members().members();
      EtcdId id = fixture.api(A).status().leader();
      ClusterMember leader =
          before.stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();

      damage(fixture, leader.name(), RIGHT);

      fixture.await(
          "it is removed",
          () -> fixture.api(A).members().members().stream().noneMatch(leader::equals));
      fixture.awaitMembers(NODES);
      for (String address : NODES.values()) {
        assertThat(fixture.api(address).get("account")).contains(RIGHT);
      }
      assertThat(before).filteredOn(fixture.api(A).members().members()::contains).hasSize(2);
      fixture.await(
          "the report ends", () -> fixture.api(A).get("ec2cluster/data-differs").isEmpty());
      assertThat(fixture.ask("status", "i-1", A).exitCode()).isZero();
      assertThat(fixture.ask("history", "i-1", A).json())
          .contains("replace member", leader.name() + " joins with a new copy", "move data aside");
    }
  }

  /** With a short grace the third node is removed and joins anew; with a long one it catches up. */
  @ParameterizedTest
  @ValueSource(strings = {"2s", "1h"})
  void aDamagedLeaderAndItsCopyDoNotOutvoteTheSoundMember(String grace, @TempDir Path directory)
      throws IOException, InterruptedException {
    String settings = "size: 3\n  extra-args: [--snapshot-count=100]\n  grace: " + grace;
    try (NodeFixture fixture = new NodeFixture(directory, settings)) {
      found(fixture, NODES);
      awaitAgreement(fixture, directory);
      fixture.api(A).put("account", RIGHT);
      fixture.kill("i-3");
      awaitFirstLeading(fixture);
      fixture.await(
          "the grace is over",
          () -> grace.equals("1h") || fixture.api(A).members().members().size() == 2);
      outrunTheLog(fixture);
      EtcdId sound = fixture.api(B).status().memberId();
      damage(fixture, "i-1", RIGHT);
      awaitFirstLeading(fixture);

      fixture.run("i-3", C);

      fixture.await(
          "the two are compared with the sound one",
          () -> logs(fixture).matches("(?s).*(may have copied|removing member i-2).*"));
      assertThat(logs(fixture)).doesNotContain("removing member i-2");
      assertThat(fixture.api(C).get("account")).contains("balance=1000009");
      assertThat(fixture.api(B).get("account")).contains(RIGHT);
      assertThat(fixture.api(B).status().memberId()).isEqualTo(sound);
      assertThat(fixture.ask("status", "i-1", A).json()).contains("data-differs");
    }
  }

  @Test
  void statusFindsDamageBeforeTheLeaderDoes(@TempDir Path directory)
      throws IOException, InterruptedException {
    Map<String, String> nodes = Map.of(A, A, B, B, C, C);
    try (NodeFixture fixture =
        new NodeFixture(directory, "group: {members: %s}".formatted(List.of(A, B, C)))) {
      found(fixture, nodes);
      fixture.api(A).put("account", RIGHT);
      awaitStored(fixture, B, RIGHT);
      for (String node : nodes.keySet()) {
        fixture.killService(node);
      }
      assertThat(fixture.ask("status", A, A).exitCode()).isZero();

      overwrite(fixture, B, RIGHT);

      NodeFixture.Output status = fixture.ask("status", A, A);
      assertThat(status.json()).contains("data-differs");
      assertThat(status.exitCode()).isEqualTo(10);
    }
  }

  @Test
  void ofTwoMembersThatDifferNeitherIsReplacedAlsoWithTls(@TempDir Path directory)
      throws IOException, InterruptedException {
    String cloud =
        "cloud: local\nlocal-dir: %s/cloud\ndns: {zone: example.org}\ncertificates: {authority: 'secretsmanager:authority'}"
            .formatted(directory);
    try (NodeFixture fixture = new NodeFixture(directory, cloud, "size: 2", Map.of())) {
      fixture.run("i-1", A);
      fixture.run("i-2", "127.81.0.2");
      for (String node : List.of("i-1", "i-2")) {
        fixture.await(
            "it has restarted for clients",
            () ->
                fixture
                    .logText(node)
                    .matches("(?s).*restarting etcd for clients.*: etcd runs\\n.*"));
      }

      damage(fixture, "i-2", "ec2cluster/founding");

      fixture.await("it is found", () -> logs(fixture).contains("no majority agrees"));
      NodeFixture.Output status = fixture.ask("status", "i-1", A);
      assertThat(status.exitCode()).isEqualTo(10);
      assertThat(status.json()).contains("data-differs", "no majority agrees");
      assertThat(logs(fixture)).doesNotContain("removing member");
    }
  }

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  void aFullClusterWritesAgainOnceKeysAreDeleted(Path binary, @TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3" + QUOTA, binary)) {
      found(fixture, NODES);
      List<String> keys = new ArrayList<>();
      // A first defragmentation may still find room.
      fixture.await(
          "the history is dropped in vain",
          () -> {
            while (writes(fixture, "key" + keys.size(), 50_000)) {
              keys.add("key" + keys.size());
            }
            return logs(fixture).contains("dropping the history");
          });
      assertThat(writes(fixture, "small", 1)).isFalse();

      for (String key : keys.subList(1, keys.size())) {
        fixture.api(A).delete(key);
      }

      fixture.await("writes work", () -> writes(fixture, "small", 1));
      assertThat(fixture.api(A).get("key0")).contains("x".repeat(50_000));
    }
  }

  @Test
  void freeSpaceIsGivenBackBeforeWritesStop(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3" + QUOTA)) {
      found(fixture, NODES);
      while (fixture.api(A).status().databaseSize() < 3_600_000) {
        fixture.api(A).put("key", "x".repeat(20_000));
        Thread.sleep(20);
      }
      fixture.api(A).store().compact(fixture.api(A).store().revision());

      for (String address : NODES.values()) {
        fixture.await(
            address + " shrinks",
            () ->
                writes(fixture, "small", 1)
                    && fixture.api(address).status().databaseSize() < 1_000_000);
      }
      assertThat(logs(fixture)).doesNotContain("NOSPACE", "dropping the history");
    }
  }

  @Test
  void historyGoesBeforeItStopsTheWritesAndNoMemberIsDefragmented(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1" + QUOTA)) {
      found(fixture, Map.of("i-1", A));
      while (DatabaseSpace.of(fixture.api(A)).percentInUse() < 71) {
        fixture.api(A).put("key", "x".repeat(20_000));
        Thread.sleep(20);
      }

      fixture.await(
          "the older half is dropped",
          () ->
              writes(fixture, "small", 1) && DatabaseSpace.of(fixture.api(A)).percentInUse() < 60);

      assertThat(fixture.api(A).get("key")).isPresent();
      assertThat(fixture.logText("i-1")).doesNotContain("NOSPACE", "defragmenting i-1");
    }
  }

  @Test
  void aFileThatIsFarFromItsQuotaIsNotDefragmented(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3")) {
      found(fixture, NODES);
      for (int i = 0; i < 70; i++) {
        fixture.api(A).put("key", "x".repeat(1 << 20));
      }
      fixture.api(A).store().compact(fixture.api(A).store().revision());
      fixture.await(
          "the file is mostly free",
          () -> writes(fixture, "small", 1) && DatabaseSpace.of(fixture.api(A)).inUse() < 5 << 20);

      // The leader looks every 10 s.
      Thread.sleep(25_000);

      assertThat(fixture.api(A).status().databaseSize()).isGreaterThan(64 << 20);
      assertThat(NODES.keySet())
          .noneMatch(node -> fixture.logText(node).contains("defragmenting i-"));
    }
  }

  private static void found(NodeFixture fixture, Map<String, String> nodes)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> node : nodes.entrySet()) {
      fixture.run(node.getKey(), node.getValue());
    }
    fixture.awaitMembers(nodes);
  }

  private static void awaitAgreement(NodeFixture fixture, Path directory)
      throws InterruptedException {
    Path record = directory.resolve("cloud/records/etcd+maindb+data-agreed.record");
    fixture.await("all are compared", () -> OwnedFiles.read(record).split("@", -1).length == 4);
  }

  private static void awaitFirstLeading(NodeFixture fixture) throws InterruptedException {
    fixture.await(
        "i-1 leads",
        () -> {
          if (fixture.api(B).status().leads()) {
            fixture.api(B).moveLeader(fixture.api(A).status().memberId());
          }
          fixture.api(A).confirm();
          return fixture.api(A).status().leads();
        });
  }

  /** etcd sends its whole database to a member that lacks more than the last 5,000 entries. */
  private static void outrunTheLog(NodeFixture fixture) throws InterruptedException {
    long enough = fixture.api(A).status().raftIndex() + 5300;
    while (fixture.api(A).status().raftIndex() < enough) {
      for (int i = 0; i < 100; i++) {
        fixture.api(A).put("filler", "x");
      }
    }
  }

  private static String logs(NodeFixture fixture) {
    return NODES.keySet().stream()
        .flatMap(node -> fixture.logText(node).lines())
        .filter(line -> line.matches("[a-z ]+: .*"))
        .collect(Collectors.joining("\n"));
  }

  private static boolean writes(NodeFixture fixture, String key, int bytes)
      throws InterruptedException {
    try {
      fixture.api(A).put(key, "x".repeat(bytes));
      return true;
    } catch (EtcdRefusal refused) {
      if (!String.valueOf(refused.getMessage()).contains("space exceeded")) {
        throw refused;
      }
      return false;
    }
  }

  private static void damage(NodeFixture fixture, String node, String text)
      throws IOException, InterruptedException {
    awaitStored(fixture, node, text);
    fixture.freeze(node);
    overwrite(fixture, node, text);
    fixture.thaw(node);
  }

  private static void awaitStored(NodeFixture fixture, String node, String text)
      throws InterruptedException {
    Path file = fixture.data(node).resolve("member/snap/db");
    byte[] value = text.getBytes(StandardCharsets.UTF_8);
    fixture.await(
        "the value is stored", () -> Bytes.indexOf(OwnedFiles.readBytes(file), value) >= 0);
  }

  /** Changes the last byte of a text in the file, which the running member has mapped. */
  private static void overwrite(NodeFixture fixture, String node, String text) throws IOException {
    Path file = fixture.data(node).resolve("member/snap/db");
    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
        channel.write(ByteBuffer.wrap(new byte[] {'9'}), at + text.length() - 1);
      }
    }
  }
}
