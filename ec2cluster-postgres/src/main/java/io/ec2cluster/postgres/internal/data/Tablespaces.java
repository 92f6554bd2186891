package io.ec2cluster.postgres.internal.data;

import com.google.common.base.Splitter;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.PrimaryLocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/**
 * The directories of tablespaces. A copy has them at the same paths as the primary, and
 * pg_basebackup requires them to be absent or empty (documentation, pg_basebackup, "Notes").
 */
public final class Tablespaces {
  private static final String QUESTION =
      "SELECT coalesce(string_agg(pg_tablespace_location(oid), chr(10)), '') FROM pg_tablespace"
          + " WHERE pg_tablespace_location(oid) LIKE '/%'";

  private static final String DELETE =
      """
      chmod u+w "$1"
      for link in "$1"/*; do
        for used in "$2"/pg_tblspc/*; do [ "$link" -ef "$used" ] && continue 2; done
        rm -rf "$link/$3"* || exit
      done
      """;

  private final Server server;

  public Tablespaces(Server server) {
    this.server = server;
  }

  /**
   * Refuses a copy of the primary if tablespace directories here hold files.
   *
   * @param discard whether those of the data here are deleted first
   */
  void requireRoom(PrimaryLocation primary, boolean discard) {
    List<Path> emptied = discard ? local() : List.of();
    List<Path> full =
        places(primary).stream()
            .filter(place -> holdsFiles(place, emptied.contains(place)))
            .toList();
    if (!full.isEmpty()) {
      throw new RefusedException(
          "a fresh copy needs the folders of the primary's tablespaces, and "
              + full
              + " hold files: nothing was changed. Move them away and run this again. If they belong to the data here, 'ec2cluster rejoin --reclone --discard' deletes them");
    }
  }

  /** If the primary cannot be asked, the tablespaces of the data here are used. */
  private List<Path> places(PrimaryLocation primary) {
    try (ServerConnection connection = server.tryOpen(primary)) {
      return Splitter.on('\n')
          .omitEmptyStrings()
          .splitToStream(connection.tryRow(QUESTION).get(0))
          .map(Path::of)
          .toList();
    } catch (SQLException refused) {
      return local();
    }
  }

  /** Those of the data here; none if this user may not look into it. */
  public List<Path> local() {
    Path folder = server.data().path().resolve("pg_tblspc");
    return FileAccess.listIfPresent(folder, "*").stream()
        .filter(Files::isSymbolicLink)
        .map(link -> FileAccess.get("reading", link, () -> Files.readSymbolicLink(link)))
        .map(folder::resolve)
        .toList();
  }

  /** Deletes the tablespaces of data that is given up, unless the node's own data uses them. */
  public void deleteThoseOf(Path data) throws InterruptedException {
    Path links = data.resolve("pg_tblspc");
    if (!FileAccess.listIfPresent(links, "*").isEmpty()) {
      List<String> script =
          List.of(
              "/bin/sh",
              "-c",
              DELETE,
              "sh",
              links.toString(),
              server.data().path().toString(),
              prefix());
      server
          .programs()
          .require(
              server.programs().as(script).within(server.settings().cloneTimeout()),
              "deleting the tablespaces of " + data);
    }
  }

  /**
   * Each major version has its own folder in a tablespace (documentation, "Database File Layout").
   */
  String prefix() {
    return "PG_" + server.layout().version() + "_";
  }

  private boolean holdsFiles(Path folder, boolean emptied) {
    return server.files().rights().findReadable(folder).isPresent()
        && FileAccess.listIfPresent(folder, "*").stream()
            .anyMatch(entry -> !emptied || !entry.toFile().getName().startsWith(prefix()));
  }
}
