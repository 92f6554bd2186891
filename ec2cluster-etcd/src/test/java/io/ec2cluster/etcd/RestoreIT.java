package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots, restore and refound, with real etcd. */
@Tag("ci")
@Timeout(300)
class RestoreIT {
  private static final String A = "127.75.0.11";
  private static final String B = "127.75.0.12";
  private static final String C = "127.75.0.13";
  private static final Map<String, String> ALL = Map.of("i-1", A, "i-2", B, "i-3", C);
  private static final int KEYS = 500;

  private final Path directory;

  RestoreIT(@TempDir Path directory) {
    this.directory = directory;
  }

  private static void found(NodeFixture fixture) throws IOException, InterruptedException {
    fixture.run("i-1", A);
    fixture.run("i-2", B);
    fixture.run("i-3", C);
    fixture.awaitMembers(ALL);
    for (int i = 0; i < KEYS; i++) {
      fixture.api(A).put("key-" + i, "value-" + i);
    }
  }

  private static void lose(NodeFixture fixture, String node) throws InterruptedException {
    fixture.kill(node);
    OwnedFiles.deleteTree(fixture.data(node));
  }

  @Test
  void everyKeyComesBackFromASnapshotAfterTheDisksOfAMajorityAreLost()
      throws IOException, InterruptedException {
    Path snapshot = directory.resolve("backup/first.snapshot");
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3")) {
      found(fixture);
      EtcdId lost = fixture.api(A).status().clusterId();
      NodeFixture.Output taken = fixture.ask("snapshot", "i-2", B, snapshot.toString());
      assertThat(taken.exitCode()).as(fixture.logText("i-2") + taken.json()).isZero();
      assertThat(taken.json()).contains("it was restored to try it", "revision");
      assertThat(Files.readString(directory.resolve("backup/first.snapshot.json")))
          .contains(lost.hex(), "\"sha256\"", "\"revision\"");
      assertThat(fixture.ask("snapshot", "i-2", B, snapshot.toString()).exitCode()).isEqualTo(3);
      assertThat(fixture.ask("restore", "i-1", A, snapshot.toString()).json())
          .contains("answers with a quorum");

      lose(fixture, "i-1");
      lose(fixture, "i-3");
      damagedSnapshotsAreRefused(fixture, snapshot);
      fixture.run("i-3", C);
      Eventually.holds(
          "it says what to do",
          NodeFixture.TIMEOUT,
          () -> fixture.logText("i-3").contains("etcd restore --snapshot"));
      NodeFixture.Output restored = fixture.ask("restore", "i-1", A, snapshot.toString());
      assertThat(restored.exitCode()).as(restored.json()).isZero();
      assertThat(fixture.ask("restore", "i-2", B, snapshot.toString()).exitCode()).isEqualTo(3);
      fixture.run("i-1", A);

      // The second node has run on all the time, without a quorum, over data of the lost cluster.
      EtcdId cluster = fixture.awaitMembers(ALL);
      assertThat(cluster).isNotEqualTo(lost);
      for (int i = 0; i < KEYS; i++) {
        assertThat(fixture.api(C).get("key-" + i)).contains("value-" + i);
      }
      assertThat(entries("i-2")).anyMatch(name -> name.startsWith("data.aside-"));
      assertThat(entries("i-1")).noneMatch(name -> name.contains("restoring"));
      assertThat(fixture.ask("status", "i-3", C).json())
          .contains("\"state\" : \"healthy\"", "\"generation\" : 2");
    }
  }

  @Test
  void writesThatOnlyASurvivorHasAreKept() throws IOException, InterruptedException {
    String old = directory.resolve("old.snapshot").toString();
    try (NodeFixture fixture = new NodeFixture(directory, "size: 2")) {
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.awaitMembers(Map.of("i-1", A, "i-2", B));
      assertThat(fixture.ask("snapshot", "i-1", A, old).exitCode()).isZero();
      fixture.api(A).put("key", "late");
      lose(fixture, "i-2");

      assertThat(fixture.ask("restore", "i-2", B, old).json()).contains(A, "has newer data");
      NodeFixture.Output taken = fixture.ask("snapshot", "i-2", B, old + "2");
      assertThat(taken.exitCode()).as(taken.json()).isZero();
      fixture.kill("i-1");
      String database = fixture.data("i-1").resolve("member/snap/db").toString();
      assertThat(fixture.ask("restore", "i-1", A, old).json())
          .contains("this node has newer data", "--snapshot " + database);
      NodeFixture.Output restored = fixture.ask("restore", "i-1", A, database);
      assertThat(restored.exitCode()).as(restored.json()).isZero();

      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      assertThat(fixture.api(A).get("key")).contains("late");
    }
  }

  private void damagedSnapshotsAreRefused(NodeFixture fixture, Path snapshot)
      throws IOException, InterruptedException {
    byte[] whole = Files.readAllBytes(snapshot);
    Path bad = directory.resolve("bad");
    Files.write(bad, Arrays.copyOf(whole, whole.length / 2));
    assertThat(fixture.ask("restore", "i-1", A, bad.toString()).exitCode()).isEqualTo(3);
    whole[whole.length / 2] ^= 1;
    Files.write(bad, whole);
    NodeFixture.Output changed = fixture.ask("restore", "i-1", A, bad.toString());
    assertThat(changed.exitCode()).isEqualTo(3);
    assertThat(changed.json()).contains("no whole snapshot of etcd");
    assertThat(entries("i-1")).noneMatch(name -> name.startsWith("data"));
    assertThat(fixture.ask("status", "i-1", A).json()).contains("\"generation\" : 1");
  }

  private List<String> entries(String node) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.resolve(node))) {
      files.forEach(file -> names.add(String.valueOf(file.getFileName())));
    }
    return names;
  }

  /** The usual way on EC2: the data has a volume of its own, here by a bind mount. */
  @Test
  void aMountPointIsRestoredIntoAndKeepsItsOldData() throws IOException, InterruptedException {
    Path volume = Files.createDirectories(directory.resolve("volume"));
    Path snapshot = directory.resolve("first.snapshot");
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1")) {
      Files.createDirectories(fixture.data("i-1"));
      fixture.launchedBy(node ->
          List.of(
              "unshare",
              "-rm",
              "sh",
              "-c",
              "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"",
              volume.toString(),
              fixture.data(node).toString()));
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      fixture.api(A).put("key", "value");
      assertThat(fixture.ask("snapshot", "i-1", A, snapshot.toString()).exitCode()).isZero();
      fixture.kill("i-1");

      NodeFixture.Output restored = fixture.ask("restore", "i-1", A, snapshot.toString());

      assertThat(restored.exitCode()).as(restored.json()).isZero();
      assertThat(volume.resolve("member/wal")).exists();
      assertThat(volume.resolve("restoring")).doesNotExist();
      String aside =
          entries("volume").stream()
              .filter(name -> name.startsWith("aside-"))
              .findFirst()
              .orElseThrow();
      assertThat(volume.resolve(aside).resolve("member/wal")).exists();
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      assertThat(fixture.api(A).get("key")).contains("value");
    }
  }

  @Test
  void newerEtcdIsRestoredByItsOwnTool() throws IOException, InterruptedException {
    Path snapshot = directory.resolve("new.snapshot");
    Path binary = BuiltEtcd.version(BuiltEtcd.V3_6).etcd();
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1", binary)) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      fixture.api(A).put("key", "value");
      NodeFixture.Output taken = fixture.ask("snapshot", "i-1", A, snapshot.toString());
      assertThat(taken.exitCode()).as(taken.json()).isZero();
      lose(fixture, "i-1");

      NodeFixture.Output restored = fixture.ask("restore", "i-1", A, snapshot.toString());
      assertThat(restored.exitCode()).as(restored.json()).isZero();
      assertThat(fixture.ask("restore", "i-1", A, snapshot.toString()).exitCode())
          .as("repeated")
          .isZero();
      fixture.run("i-1", A);

      fixture.awaitMembers(Map.of("i-1", A));
      assertThat(fixture.api(A).get("key")).contains("value");
      // A watch from any revision of the lost cluster now ends with an error.
      assertThat(fixture.api(A).metrics().get("etcd_debugging_mvcc_compact_revision"))
          .isEqualTo(3e11);
      assertThat(fixture.ask("snapshot", "i-1", A, snapshot + "2").json())
          .contains("revision 300000000000");
    }
  }

  @Test
  void refoundNeedsItsFlagAndALossAndTheNodesFoundAnew() throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3")) {
      found(fixture);
      EtcdId lost = fixture.api(A).status().clusterId();
      assertThat(fixture.ask("refound", "i-1", A, "true").exitCode()).isEqualTo(3);
      lose(fixture, "i-1");
      lose(fixture, "i-2");
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      Eventually.holds(
          "it says what to do",
          NodeFixture.TIMEOUT,
          () -> fixture.logText("i-1").contains("etcd refound --accept-data-loss"));

      assertThat(fixture.ask("refound", "i-1", A, "false").exitCode()).isEqualTo(2);
      NodeFixture.Output given = fixture.ask("refound", "i-1", A, "true");
      assertThat(given.exitCode()).as(given.json()).isZero();

      assertThat(fixture.awaitMembers(ALL)).isNotEqualTo(lost);
      assertThat(fixture.api(B).get("key-1")).isEmpty();
      assertThat(entries("i-3")).anyMatch(name -> name.startsWith("data.aside-"));
    }
  }

  /** Started without a quorum, its etcd does not even answer which cluster it belongs to. */
  @Test
  void aSurvivorThatWasRestartedJoinsTheRestoredCluster() throws IOException, InterruptedException {
    String snapshot = directory.resolve("first.snapshot").toString();
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3")) {
      found(fixture);
      assertThat(fixture.ask("snapshot", "i-2", B, snapshot).exitCode()).isZero();
      lose(fixture, "i-1");
      lose(fixture, "i-3");
      fixture.kill("i-2");
      Files.delete(fixture.log("i-2"));
      fixture.run("i-2", B);
      fixture.await("its etcd runs", () -> fixture.logText("i-2").contains("does not answer yet"));

      assertThat(fixture.ask("restore", "i-1", A, snapshot).exitCode()).isZero();
      fixture.run("i-1", A);
      fixture.run("i-3", C);

      fixture.awaitMembers(ALL);
      assertThat(fixture.api(B).get("key-1")).contains("value-1");
      assertThat(entries("i-2")).anyMatch(name -> name.startsWith("data.aside-"));
    }
  }

  @Test
  void scheduledSnapshotsKeepTheNewestOfTheirOwnNames() throws IOException, InterruptedException {
    Path backup = Files.createDirectories(directory.resolve("backup"));
    Files.writeString(backup.resolve("precious.snapshot"), "not ours");
    for (int i = 1; i <= 3; i++) {
      Files.writeString(
          backup.resolve("maindb-2099010%dT000000Z-r9.snapshot".formatted(i)), "a wrong clock's");
    }
    String group = "size: 1\n  snapshots: {every: 1s, to: %s, keep: 3}".formatted(backup);
    try (NodeFixture fixture = new NodeFixture(directory, group)) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      Eventually.holds(
          "five were kept",
          NodeFixture.TIMEOUT,
          () -> fixture.logText("i-1").split("kept snapshot", -1).length > 5);
      assertThat(fixture.terminate("i-1")).isEqualTo(143);

      List<String> names = new ArrayList<>();
      try (DirectoryStream<Path> files = Files.newDirectoryStream(backup)) {
        files.forEach(file -> names.add(String.valueOf(file.getFileName())));
      }
      assertThat(names).contains("precious.snapshot");
      assertThat(names.stream().filter(name -> name.matches("maindb-.*-r\\d+\\.snapshot")).count())
          .isBetween(3L, 4L);
      assertThat(names).as("the newest taken stay").noneMatch(name -> name.contains("-2099"));
      assertThat(fixture.logText("i-1")).doesNotContain("no snapshot was kept");
    }
  }

  @Test
  void aClusterWithTheSameNameLeavesTheSnapshotsOfTheFirstAlone()
      throws IOException, InterruptedException {
    Path backup = directory.resolve("backup");
    String group = "size: 1\n  snapshots: {every: 1s, to: %s, keep: 1}".formatted(backup);
    List<List<String>> left = new ArrayList<>();
    for (String cluster : List.of("production", "rehearsal")) {
      try (NodeFixture fixture =
          new NodeFixture(Files.createDirectory(directory.resolve(cluster)), group)) {
        fixture.run("i-1", A);
        Eventually.holds(
            "three were kept",
            NodeFixture.TIMEOUT,
            () -> fixture.logText("i-1").split("kept snapshot", -1).length > 3);
        assertThat(fixture.terminate("i-1")).isEqualTo(143);
        assertThat(fixture.logText("i-1").contains("another cluster of this name"))
            .isEqualTo(cluster.equals("rehearsal"));
      }
      left.add(
          Stream.of(backup.toFile().list())
              .filter(name -> name.matches("maindb-.*snapshot"))
              .toList());
    }

    assertThat(left.get(1)).isNotEmpty().containsExactlyInAnyOrderElementsOf(left.get(0));
  }
}
