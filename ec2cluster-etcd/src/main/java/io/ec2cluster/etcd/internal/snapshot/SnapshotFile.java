package io.ec2cluster.etcd.internal.snapshot;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A snapshot file as etcd makes it: the database, whose length is a multiple of 512, followed by
 * its SHA-256 (etcd, v3rpc: maintenance, Snapshot).
 *
 * @param sha256 of the whole file
 * @param size its bytes
 */
public record SnapshotFile(String sha256, long size) {
  private static final int BLOCK = 512;
  private static final int DIGEST = 32;

  /**
   * Checks a snapshot file.
   *
   * @param where its address, for messages
   * @throws RefusedException if it is not complete
   */
  public static SnapshotFile check(String where, Path file) {
    try (HashingInputStream all =
        new HashingInputStream(Hashing.sha256(), OwnedFiles.input(file))) {
      long size = Files.size(file);
      if (size <= DIGEST || size % BLOCK != DIGEST) {
        throw damaged(where, "it has " + size + " bytes, and no snapshot has");
      }
      HashingInputStream database =
          new HashingInputStream(Hashing.sha256(), ByteStreams.limit(all, size - DIGEST));
      if (ByteStreams.exhaust(database) < size - DIGEST) {
        throw damaged(where, "it became shorter while it was read");
      }
      if (!Arrays.equals(database.hash().asBytes(), all.readNBytes(DIGEST))) {
        throw damaged(where, "the SHA-256 at its end is not that of what is before it");
      }
      return new SnapshotFile(all.hash().toString(), size);
    } catch (IOException unreadable) {
      throw OwnedFiles.failed("reading", file, unreadable);
    }
  }

  private static RefusedException damaged(String where, String why) {
    return new RefusedException(
        "%s is no whole snapshot of etcd: %s. It was cut short or changed on its way, or is a database file copied from a data directory; take another one. Nothing was changed"
            .formatted(where, why));
  }
}
