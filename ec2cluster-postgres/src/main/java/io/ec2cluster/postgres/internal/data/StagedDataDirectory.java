package io.ec2cluster.postgres.internal.data;

import com.google.common.io.MoreFiles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes a data directory in a temporary sibling and renames it when it is complete. Even after a
 * crash or on a full disk, the data directory is complete or absent.
 */
public final class StagedDataDirectory {
  private static final String MARK = "ec2cluster-new";
  private static final String DISCARDED = "ec2cluster-discarded";
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** du complains about files that vanish, and still prints its total. */
  private static final String MEASURE =
      "du -skc base/ pg_tblspc/*/\"$1\"* 2>/dev/null | awk 'END { print $1; exit !NR }'";

  private final Server server;

  public StagedDataDirectory(Server server) {
    this.server = server;
  }

  @FunctionalInterface
  public interface Filling {
    /** Puts the data into an empty directory that belongs to the server's user. */
    void fill(Path directory) throws InterruptedException;
  }

  /** Makes the data directory, after removing what killed runs left. */
  public void make(Filling filling) throws InterruptedException {
    requireNoMountPoint();
    if (server.data().isRewinding()) {
      throw new RefusedException(
          DataDirectory.rewinding(server.data().path())
              + " holds the data of this node, whose rewind was interrupted: 'ec2cluster rejoin' continues it, with --reclone it takes a fresh copy");
    }
    deleteLeftovers(MARK);
    new ArchiveCommands(server).spool().clear();
    Path fresh = server.files().sibling(server.data().path(), MARK);
    server.files().createDirectory(fresh);
    try {
      filling.fill(fresh);
      requireFilled(fresh);
      correctPaths(fresh);
      server.files().write(fresh.resolve(DataDirectory.ORIGIN), "");
      if (!server.layout().configIsInData()) {
        removeUnusedConfiguration(fresh);
      }
      OwnedFiles.rename(fresh, server.data().path());
    } finally {
      if (Files.exists(fresh)) {
        OwnedFiles.deleteTree(fresh);
      }
    }
  }

  /**
   * Makes room for a copy by moving the old data aside or deleting it. Data is renamed before it is
   * deleted, so that a half-deleted directory is never taken for data. Anything that would prevent
   * the copy is checked first.
   */
  public void makeRoom(PrimaryLocation primary, boolean discard, StepContext step)
      throws InterruptedException {
    requireNoMountPoint();
    if (server.settings().bootstrapCommand().isEmpty()) {
      new BaseBackup(server).requirePossible(primary, discard);
    }
    Path data = server.data().path();
    Path from = present();
    if (discard) {
      step.progress("deleting the old data");
      discard();
      step.note("the old data of " + data + " was deleted");
      return;
    }
    // The tables here show best how large the primary's are. Its log is not copied.
    OwnedFiles.requireRoomForCopy(
        Stream.of(from.resolve("base")).filter(Files::isDirectory).toList(),
        "Make room, or give the old data up with 'ec2cluster rejoin --reclone --discard'");
    keepAside(from, step);
  }

  /** Renames data to a sibling of the data directory, and tells the user. */
  public void keepAside(Path from, StepContext step) {
    Path aside = moveAside(from, DataDirectory.OLD, step);
    step.note("the old data is kept in " + aside + ": delete it when it is not needed any more");
  }

  /** Deletes the data of the stopped server. */
  void discard() throws InterruptedException {
    OwnedFiles.rename(present(), server.files().sibling(server.data().path(), DISCARDED));
    removeDiscarded();
  }

  /**
   * The bytes that {@link #deleteTables} frees, and those that are free on the tablespaces' own
   * disks.
   */
  public long roomOfTables() throws InterruptedException {
    if (!Files.isDirectory(present().resolve("base"))) {
      return 0;
    }
    Tablespaces tablespaces = new Tablespaces(server);
    String kilobytes =
        server
            .programs()
            .require(
                server
                    .programs()
                    .as(List.of("/bin/sh", "-c", MEASURE, "sh", tablespaces.prefix()))
                    .in(present())
                    .within(server.settings().cloneTimeout()),
                "measuring " + present())
            .output();
    Set<FileStore> seen = new HashSet<>(Set.of(diskOf(present())));
    long bytes = Math.max(1, Long.parseLong(kilobytes.strip()) << 10);
    for (Path folder : tablespaces.local()) {
      if (Files.exists(folder) && seen.add(diskOf(folder))) {
        bytes += folder.toFile().getUsableSpace();
      }
    }
    return bytes;
  }

  private static FileStore diskOf(Path folder) {
    return FileAccess.get("inspecting", folder, () -> Files.getFileStore(folder));
  }

  private Path present() {
    DataDirectory data = server.data();
    return data.isRewinding() ? DataDirectory.rewinding(data.path()) : data.path();
  }

  /**
   * Deletes the stopped server's tables, and the WAL that it has archived. A restore still needs
   * its settings and its last WAL. Without pg_notify, no server starts on those (source, {@code
   * AsyncShmemInit}).
   */
  public void deleteTables() throws InterruptedException {
    requireStopped();
    Path discarded = server.files().sibling(server.data().path(), DISCARDED);
    server.files().createDirectory(discarded);
    for (String name : List.of("base", "pg_notify", "pg_tblspc")) {
      if (Files.exists(present().resolve(name))) {
        OwnedFiles.rename(present().resolve(name), discarded.resolve(name));
      }
    }
    Path log = present().resolve("pg_wal");
    for (Path mark :
        FileAccess.listIfPresent(log.resolve("archive_status"), "?".repeat(24) + ".done")) {
      OwnedFiles.deleteTree(log.resolve(MoreFiles.getNameWithoutExtension(mark)));
    }
    removeDiscarded();
  }

  private void requireStopped() {
    if (!server.processes().all().isEmpty()) {
      throw new EnvironmentException(
          "a server works in " + server.data().path() + ": stop it, then run this again");
    }
  }

  /** Puts complete data in the place of the stopped server's, which is kept aside or deleted. */
  public void replaceWith(Path restored, boolean discard, StepContext step)
      throws InterruptedException {
    DataDirectory data = server.data();
    requireStopped();
    new ArchiveCommands(server).spool().clear();
    server.files().write(restored.resolve(DataDirectory.ORIGIN), "");
    if (!server.layout().configIsInData()) {
      removeUnusedConfiguration(restored);
    }
    if (discard && Files.exists(present())) {
      OwnedFiles.rename(present(), server.files().sibling(data.path(), DISCARDED));
    } else if (data.isRewinding() || !data.isEmpty()) {
      keepAside(present(), step);
    }
    OwnedFiles.rename(restored, data.path());
    removeDiscarded();
  }

  /** Renames data to a sibling whose name has the reason and the time. */
  Path moveAside(Path from, String why, StepContext step) {
    Path aside = aside(why, step);
    OwnedFiles.rename(from, aside);
    return aside;
  }

  /** A sibling of the data whose name has the reason and the time. It does not exist yet. */
  Path aside(String why, StepContext step) {
    Path data = server.data().path();
    return data.resolveSibling(
        data.getFileName() + "." + why + "-" + STAMP.format(step.time().now()));
  }

  /** Finishes an interrupted deletion of old data. */
  public void removeDiscarded() throws InterruptedException {
    deleteLeftovers(DISCARDED);
  }

  private void deleteLeftovers(String mark) throws InterruptedException {
    for (Path data : server.data().leftovers(mark)) {
      new Tablespaces(server).deleteThoseOf(data);
      OwnedFiles.deleteTree(data);
    }
  }

  /** Runs the user's own command instead of initdb or pg_basebackup. */
  public void bootstrap(Path directory, StepContext step) throws InterruptedException {
    List<String> vector =
        server.settings().bootstrapCommand().stream()
            .map(argument -> argument.replace("{directory}", directory.toString()))
            .toList();
    step.progress("filling the data directory with " + vector.get(0));
    server
        .programs()
        .require(
            server
                .programs()
                .as(vector)
                .withEnvironment(Map.of("PGDATA", directory.toString()))
                .within(server.settings().cloneTimeout()),
            "postgres.bootstrap-command");
  }

  /** A restore tool writes the name of the directory that it fills into the restore_command. */
  private void correctPaths(Path fresh) {
    for (String name : List.of("postgresql.auto.conf", "recovery.conf")) {
      String text = OwnedFiles.read(fresh.resolve(name));
      if (text.contains(fresh.toString())) {
        server
            .files()
            .rewrite(
                fresh.resolve(name),
                text.replace(fresh.toString(), server.data().path().toString()));
      }
    }
  }

  private void requireFilled(Path fresh) {
    if (!Files.exists(fresh.resolve("PG_VERSION"))) {
      throw new EnvironmentException(
          "the program that should fill the data directory ended without an error, but made no"
              + " PG_VERSION: check postgres.bootstrap-command; it is to fill {directory} itself,"
              + " not a directory in it");
    }
  }

  /**
   * In Debian's layout the server reads its settings elsewhere; these files would mislead readers.
   */
  private static void removeUnusedConfiguration(Path fresh) {
    for (String name : List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf")) {
      FileAccess.run(
          "removing unused settings in", fresh, () -> OwnedFiles.delete(fresh.resolve(name)));
    }
  }

  /** A mount point cannot be replaced by a rename, and its sibling would be on another disk. */
  public void requireNoMountPoint() {
    Path path = server.data().path();
    Path folder = path.resolveSibling("");
    try {
      if (Files.isDirectory(path)
          && !Objects.equals(
              Files.getAttribute(path, "unix:dev"), Files.getAttribute(folder, "unix:dev"))) {
        throw new UsageException(
            path
                + " is a mount point: set postgres.data-directory to a directory below it, such as "
                + path.resolve("data"));
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("inspecting", path, failure);
    }
  }
}
