package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The volume of a node whose {@code pg_wal} is a link. pgBackRest restores that as a folder. */
public final class LogVolume {
  private static final String MOVE =
      "cp -a pg_wal/. \"$1\" && sync -f \"$1\" && rm -r pg_wal && ln -s \"$1\" pg_wal && sync -f .";

  private LogVolume() {}

  /** Moves the log of restored data to a new folder beside the old log, which stays as it is. */
  public static void keep(Server server, Path restored, StepContext step)
      throws InterruptedException {
    Path link = server.data().path().resolve("pg_wal");
    if (!Files.isSymbolicLink(link)) {
      return;
    }
    Optional<Path> old = oldFolder(link);
    if (old.isEmpty()) {
      step.note(
          link
              + " was a link to the top of a volume, or to nothing. It is a folder now: move it while the server is stopped");
      return;
    }
    Path fresh = server.files().sibling(old.get().resolveSibling("pg_wal"), "restored");
    server.files().createDirectory(fresh);
    server
        .programs()
        .require(
            server
                .programs()
                .as(List.of("/bin/sh", "-c", MOVE, "sh", fresh.toString()))
                .in(restored)
                .within(PostgresBackups.TRANSFER_TIMEOUT),
            "moving the restored WAL to " + fresh);
    step.note(
        "the WAL is in %s now, and that of the old data stays in %s".formatted(fresh, old.get()));
  }

  /** Empty if a folder beside it would not be on its volume. */
  private static Optional<Path> oldFolder(Path link) {
    try {
      Path folder = OwnedFiles.resolve(link);
      return Files.getAttribute(folder, "unix:dev")
              .equals(Files.getAttribute(folder.resolveSibling(""), "unix:dev"))
          ? Optional.of(folder)
          : Optional.empty();
    } catch (IOException gone) {
      return Optional.empty();
    }
  }
}
