package io.ec2cluster.etcd.internal.snapshot;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.snapshots.SnapshotStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where snapshots are kept, each with the facts about it: a directory, or a prefix in a bucket. */
public final class SnapshotPlace {
  /** The limit of one PutObject. The documented policy cannot abort an upload in parts. */
  private static final long LARGEST_OBJECT = 5L << 30;

  private final SnapshotStore store;
  private final long largest;

  private SnapshotPlace(SnapshotStore store, long largest) {
    this.store = store;
    this.largest = largest;
  }

  public static SnapshotPlace inDirectory(Path directory) {
    return new SnapshotPlace(SnapshotStore.in(directory), Long.MAX_VALUE);
  }

  public static SnapshotPlace inBucket(SnapshotStore bucket) {
    return new SnapshotPlace(bucket, LARGEST_OBJECT);
  }

  /**
   * Keeps a snapshot, completely or not at all.
   *
   * @throws io.ec2cluster.RefusedException if another snapshot has the name
   * @throws EnvironmentException if it cannot be kept
   */
  public void keep(String name, Path file, SnapshotMetadata facts) {
    if (facts.size() > largest) {
      throw new EnvironmentException(
          "the snapshot %s has %d bytes, and S3 takes 5 GiB in one piece: keep it in a directory (etcd's own advice is 8 GiB at most; compaction and defragmentation make it smaller)"
              .formatted(name, facts.size()));
    }
    store.keep(name, file, facts.toMap());
  }

  /** The names of everything in this place. */
  public List<String> names() {
    return store.list().keySet().stream().sorted().toList();
  }

  /**
   * Copies a snapshot to this machine.
   *
   * @param to a file that does not exist
   * @return the SHA-256 that was kept with it
   * @throws io.ec2cluster.UsageException if there is none with this name
   */
  public Optional<String> fetch(String name, Path to) {
    return Optional.ofNullable(store.fetch(name, to).get("sha256"));
  }

  /** Deletes a snapshot; a missing one is not an error. */
  public void remove(String name) {
    store.remove(name);
  }
}
