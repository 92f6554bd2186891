package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.settings.MemberAccess;
import io.ec2cluster.etcd.internal.snapshot.SnapshotFile;
import io.ec2cluster.etcd.internal.snapshot.SnapshotMetadata;
import io.ec2cluster.etcd.internal.snapshot.SnapshotTool;
import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Takes a snapshot of a member into a directory of this machine, and proves that it can be
 * restored. For use by one thread.
 *
 * @param scratch a directory for this purpose alone; deleted before and after
 */
record SnapshotTaker(MemberAccess.Clients clients, SnapshotTool tool, Time time, Path scratch) {
  /** Receives a snapshot that can be restored. */
  @FunctionalInterface
  interface Keeper {
    void keep(Path file, SnapshotMetadata facts) throws InterruptedException;
  }

  /**
   * Takes a snapshot.
   *
   * @throws io.ec2cluster.EnvironmentException if it is not complete or cannot be restored
   */
  void take(String clientUrl, Keeper keeper) throws InterruptedException {
    // A killed process may have left it.
    OwnedFiles.deleteTree(scratch);
    makeScratch();
    try {
      Path file = scratch.resolve("snapshot");
      EtcdStatus status = clients.api().at(clientUrl).status();
      Instant now = time.now().truncatedTo(ChronoUnit.SECONDS);
      clients.snapshots().write(clientUrl, file);
      SnapshotFile whole = SnapshotFile.check("what " + clientUrl + " gave", file);
      SnapshotTool.Status reported = tool.status(file);
      tool.restore(
          file,
          scratch.resolve("restored"),
          new SnapshotTool.Member("proof", "http://127.0.0.1:2380", "proof"));
      keeper.keep(
          file,
          new SnapshotMetadata(
              whole.sha256(),
              whole.size(),
              reported.revision(),
              reported.keys(),
              status.clusterId().hex(),
              status.version(),
              now));
    } finally {
      OwnedFiles.deleteTree(scratch);
    }
  }

  /** Nobody else may read the snapshot. */
  private void makeScratch() {
    new OwnedFiles(Optional.empty(), new SecureRandom()).createDirectory(scratch);
  }
}
