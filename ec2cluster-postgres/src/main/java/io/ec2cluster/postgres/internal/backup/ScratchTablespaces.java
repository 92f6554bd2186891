package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.backup.ScratchServer.Purpose;
import io.ec2cluster.postgres.internal.data.Tablespaces;
import io.ec2cluster.postgres.internal.server.Server;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a {@link ScratchServer} out of the folders of the node's tablespaces, which both the backup
 * and the WAL name. Only data that replaces the node's is restored into them.
 *
 * @param folder that of the scratch server
 * @param data its data directory
 */
record ScratchTablespaces(Server node, Purpose purpose, Path folder, Path data) {
  /**
   * Earlier versions may empty a folder when they replay its CREATE TABLESPACE (source, {@code
   * create_tablespace_directories}).
   */
  private static final int SPARES_FOLDERS = 14;

  /** Why such a server cannot run beside the node's data. */
  static Optional<String> obstacle(Server node, Purpose purpose) {
    return (purpose == Purpose.REPLACEMENT || node.layout().version() < SPARES_FOLDERS)
            && hasTablespaces(node)
        ? Optional.of(
            node.data().path()
                + " has tablespaces, whose folders a restore beside it would overwrite")
        : Optional.empty();
  }

  private static boolean hasTablespaces(Server node) {
    return !new Tablespaces(node).local().isEmpty();
  }

  /** Where the tablespaces go. They must not be inside a data directory. */
  static Path beside(Path folder) {
    return folder.resolveSibling(folder.getFileName() + ".ec2cluster-tablespaces");
  }

  /** Returns the options for pgBackRest's restore. */
  List<String> prepare() {
    Optional<String> obstacle = obstacle(node, purpose);
    if (obstacle.isPresent()) {
      throw new RefusedException(obstacle.get() + ": run this on a node without data");
    }
    if (purpose == Purpose.REPLACEMENT) {
      return List.of();
    }
    node.files().createDirectory(beside(folder));
    return List.of("--tablespace-map-all=" + beside(folder));
  }

  /**
   * Makes a replayed CREATE TABLESPACE fail at its link, before anything is written through it. The
   * node may get its first tablespace while a trial runs.
   */
  void seal() throws InterruptedException {
    if (FileAccess.listIfPresent(beside(folder), "*").isEmpty()) {
      OwnedFiles.deleteTree(beside(folder));
    }
    if (purpose == Purpose.TRIAL || hasTablespaces(node)) {
      Path links = data.resolve("pg_tblspc");
      node.programs()
          .require(
              node.programs().as(List.of("chmod", "a-w", links.toString())), "protecting " + links);
    }
  }
}
