package io.ec2cluster.internal.os.snapshots;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Keeps files that never change, in a folder or in S3 ({@code S3SnapshotStore}). Files are
 * streamed, so their size costs no memory. A store that cannot be used throws an {@link
 * io.ec2cluster.EnvironmentException}.
 */
public interface SnapshotStore {
  /** The store in a folder, which is made with the first snapshot. */
  static SnapshotStore in(Path folder) {
    return new FolderSnapshotStore(folder);
  }

  /**
   * The snapshots that are no longer needed.
   *
   * @param count how many of the newest stay in any case
   * @param since the last snapshot up to this time stays too, and all later ones
   */
  static <T> List<T> expired(
      List<T> newestFirst, Function<T, Instant> time, int count, Instant since) {
    return IntStream.range(Math.max(1, count), newestFirst.size())
        .filter(index -> !time.apply(newestFirst.get(index - 1)).isAfter(since))
        .mapToObj(newestFirst::get)
        .toList();
  }

  /**
   * Keeps a file, completely or not at all.
   *
   * @param file a file that is no symbolic link
   * @param facts ASCII texts with keys in lower case; {@code sha256} is the file's, in hexadecimal
   * @throws io.ec2cluster.RefusedException if the name is taken
   */
  void keep(String name, Path file, Map<String, String> facts);

  /** The names of everything here, with their sizes in bytes. */
  Map<String, Long> list();

  /**
   * Copies a snapshot to this machine.
   *
   * @param to a file that does not exist
   * @return the facts that were kept with it; none if somebody else has put it there
   * @throws io.ec2cluster.UsageException if there is none with this name
   */
  Map<String, String> fetch(String name, Path to);

  /** Deletes a snapshot; a missing one is not an error. */
  void remove(String name);
}
