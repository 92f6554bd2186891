package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scheduled snapshots that fail, with real etcd. */
@Tag("ci")
@Timeout(300)
class SnapshotHealthIT {
  private static final String A = "127.75.0.41";

  @Test
  void withoutAPlaceTheLeaderKeepsSnapshotsAndStatusWarns(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1")) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));

      fixture.await("one is kept", () -> fixture.logText("i-1").contains("kept snapshot"));

      NodeFixture.Output status = fixture.ask("status", "i-1", A);
      assertThat(status.exitCode()).isZero();
      assertThat(status.json()).contains("backup-gap", "set etcd.snapshots.to");
    }
  }

  @Test
  void withoutTheToolAClusterStillStartsAndStatusSaysThatItHasNoSnapshots(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1\n  snapshot-tool: /missing")) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));

      fixture.await("one fails", () -> fixture.logText("i-1").contains("no snapshot was kept"));

      assertThat(fixture.ask("status", "i-1", A).json()).contains("degraded", "/missing");
    }
  }

  @Test
  void aRequestedSnapshotHasTheLatestRevisionOrFails(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path folder = directory.resolve("backup");
    try (NodeFixture fixture =
        new NodeFixture(directory, "size: 1\n  snapshots: {to: %s}".formatted(folder))) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      fixture.await("one is kept", () -> fixture.logText("i-1").contains("kept snapshot"));
      fixture.api(A).put("after", "the scheduled one");

      assertThat(fixture.ask("snapshot", "i-9", "127.75.0.49").exitCode()).isZero();
      assertThat(revisions(folder)).hasSize(2).doesNotHaveDuplicates();

      Files.move(folder, directory.resolve("away"));
      Files.createFile(folder);
      NodeFixture.Output failed = fixture.ask("snapshot", "i-9", "127.75.0.49");
      assertThat(failed.exitCode()).isEqualTo(5);
      assertThat(failed.json()).contains("no snapshot was kept", folder.toString());
    }
  }

  private static List<String> revisions(Path folder) throws IOException {
    return MoreFiles.listFiles(folder).stream()
        .map(Path::toString)
        .filter(name -> name.endsWith(".snapshot"))
        .map(name -> name.substring(name.lastIndexOf("-r")))
        .toList();
  }

  @Test
  void statusAndDoctorShowFailingSnapshotsUntilOneSucceeds(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path obstacle = Files.createFile(directory.resolve("backup"));
    try (NodeFixture fixture =
        new NodeFixture(
            directory, "size: 1\n  snapshots: {every: 2s, to: %s/etcd}".formatted(obstacle))) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      fixture.await("one fails", () -> fixture.logText("i-1").contains("no snapshot was kept"));

      assertThat(fixture.ask("status", "i-1", A).json())
          .contains("degraded", "scheduled snapshots fail", obstacle.toString());
      assertThat(fixture.ask("doctor", "i-1", A).json()).contains("scheduled snapshots fail");

      Files.delete(obstacle);
      fixture.await(
          "two succeed", () -> fixture.logText("i-1").split("kept snapshot", -1).length > 2);
      assertThat(fixture.ask("status", "i-1", A).exitCode()).isZero();
    }
  }
}
