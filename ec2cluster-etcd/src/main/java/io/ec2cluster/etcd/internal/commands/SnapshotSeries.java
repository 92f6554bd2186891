package io.ec2cluster.etcd.internal.commands;

import com.google.common.hash.Hashing;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.snapshot.SnapshotMetadata;
import io.ec2cluster.etcd.internal.snapshot.SnapshotPlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tells this cluster's scheduled snapshots from those of another with the same name, such as a
 * rehearsal. The first to write marks the place with an empty file. Any other adds its id to the
 * names of its snapshots, so that neither counts nor deletes the other's.
 *
 * @param id the same on all nodes of this cluster
 */
record SnapshotSeries(String cluster, String id) {
  /** The empty file, which is hidden and sorts before the snapshots. */
  String mark() {
    return markOfAnybody() + id;
  }

  private String markOfAnybody() {
    return "." + cluster + ".writer-";
  }

  /** The mark of another cluster that came first. */
  Optional<String> rival(List<String> names) {
    return names.stream()
        .filter(name -> name.startsWith(markOfAnybody()))
        .sorted()
        .findFirst()
        .filter(first -> !first.equals(mark()));
  }

  /** How the names of this cluster's snapshots begin. */
  String prefix(List<String> names) {
    return rival(names).isPresent() ? cluster + "." + id : cluster;
  }

  /** Marks a place that nobody has marked. */
  void claim(SnapshotPlace place, List<String> names, Instant now) {
    if (names.stream().anyMatch(name -> name.startsWith(markOfAnybody()))) {
      return;
    }
    try {
      Path empty = Files.createTempFile("ec2cluster-writer-", "");
      try {
        place.keep(
            mark(),
            empty,
            new SnapshotMetadata(
                Hashing.sha256().hashBytes(new byte[0]).toString(), 0, 0, 0, id, "none", now));
      } finally {
        Files.delete(empty);
      }
    } catch (IOException failure) {
      throw new EnvironmentException("no temporary file can be made: " + failure, failure);
    }
  }
}
