package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.etcd.internal.server.DamagedDataException;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.etcd.internal.snapshot.SnapshotTool;
import io.ec2cluster.etcd.internal.storage.MemberDatabase;
import io.ec2cluster.etcd.internal.storage.RevisionBump;
import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Keeps a restore from dropping writes that this node's disk or a running member still has. */
record NewerDataCheck(LostCluster lost, EtcdDirectory data, SnapshotTool tool, OwnedFiles files) {
  /**
   * Refuses a snapshot that is older than what has survived.
   *
   * @param copy a free path for a copy of this node's database
   */
  void check(long revision, Path copy) throws InterruptedException {
    long own = ownRevision(copy);
    Optional<Map.Entry<String, Long>> other =
        lost.survivorRevisions().entrySet().stream()
            .filter(member -> !isUnwritten(member.getValue()))
            .max(Map.Entry.comparingByValue());
    if (other.isPresent() && other.get().getValue() > Math.max(own, revision)) {
      throw refusal(
          other.get().getKey(),
          other.get().getValue(),
          revision,
          "stop 'etcd run' on that node and restore there, with");
    }
    if (own > revision) {
      throw refusal("this node", own, revision, "restore with");
    }
  }

  /** Zero if the node has no data that a restore would give up. */
  private long ownRevision(Path copy) throws InterruptedException {
    MemberDatabase database = MemberDatabase.of(data.path());
    if (database.isMissing() || isGivenUp()) {
      return 0;
    }
    database.copyAsSnapshot(copy);
    files.give(copy);
    try {
      long revision = tool.status(copy).revision();
      return isUnwritten(revision) ? 0 : revision;
    } catch (EnvironmentException damaged) {
      throw new RefusedException(
          "it is not known whether this node has newer data than the snapshot: %s. If %s is damaged, add --accept-data-loss. Nothing was changed"
              .formatted(damaged.getMessage(), database.file()));
    } finally {
      OwnedFiles.deleteTree(copy);
    }
  }

  /** Data that was restored and never written to is no reason against repeating the restore. */
  private boolean isUnwritten(long revision) {
    return lost.record()
        .filter(found -> RevisionBump.first(found.generation()) == revision)
        .isPresent();
  }

  private boolean isGivenUp() {
    try {
      return data.identity()
          .flatMap(own -> lost.record().map(found -> found.earlier().contains(own.clusterId())))
          .orElse(false);
    } catch (DamagedDataException damagedLog) {
      // The database may be whole all the same.
      return false;
    }
  }

  private RefusedException refusal(String holder, long newer, long revision, String remedy) {
    return new RefusedException(
        "%s has newer data than the snapshot: revision %d, against %d. To keep it, run 'ec2cluster etcd recover' while 'etcd run' works on the nodes, or %s '--snapshot %s'. To give it up, add --accept-data-loss. Nothing was changed"
            .formatted(holder, newer, revision, remedy, MemberDatabase.of(data.path()).file()));
  }
}
