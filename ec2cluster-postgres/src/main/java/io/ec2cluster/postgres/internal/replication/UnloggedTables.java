package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds unlogged tables with rows, which no replica has. The catalogs would need a session in each
 * database, so this goes by the files: only an unlogged relation has an init fork (documentation,
 * "The Initialization Fork"), and that of a table is empty, unlike an index's or a sequence's.
 */
public record UnloggedTables(Server server) {
  private static final String INIT_FORK = "_init";
  private static final int MOST_NAMES = 5;

  /** Leaves out the table of a migration's orders, which is meant to be lost. */
  private static final String DATABASES =
      """
      SELECT DISTINCT datname FROM pg_database JOIN (VALUES %s) AS found (folder, file) ON oid::text = folder
      WHERE NOT pg_is_in_recovery() AND (datname, file) IS DISTINCT FROM
        (current_database(), pg_relation_filenode(to_regclass('%s_orders.orders'))::text) ORDER BY 1;
      """;

  /** Whether the files show such a table, for which the server need not run. */
  public boolean exist() {
    return databaseFolders().flatMap(UnloggedTables::samples).findAny().isPresent();
  }

  /** Asks the server only if the files show such a table. */
  public Optional<String> warning() throws InterruptedException {
    String files =
        databaseFolders().flatMap(UnloggedTables::samples).collect(Collectors.joining(", "));
    List<List<String>> rows =
        files.isEmpty()
            ? List.of()
            : server.sql().probeOrFail(DATABASES.formatted(files, SlotName.OF_MIGRATION));
    if (rows.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "a handover, takeover or restore empties the unlogged tables in the database%s %s%s, unless you first run ALTER TABLE with SET LOGGED"
            .formatted(
                rows.size() > 1 ? "s" : "",
                rows.stream()
                    .limit(MOST_NAMES)
                    .map(row -> "'" + row.get(0) + "'")
                    .collect(Collectors.joining(", ")),
                rows.size() > MOST_NAMES ? " and others" : ""));
  }

  private Stream<Path> databaseFolders() {
    Path data = server.data().path();
    return Stream.concat(
            Stream.of(data.resolve("base")),
            list(data.resolve("pg_tblspc"), "*")
                .flatMap(link -> list(link, "PG_" + server.layout().version() + "_*")))
        .flatMap(tablespace -> list(tablespace, "[0-9]*"));
  }

  /** Two tables as rows of VALUES, because one may be the migration's. */
  private static Stream<String> samples(Path folder) {
    String database = SqlQuoting.literal(folder.toFile().getName());
    return list(folder, "*" + INIT_FORK)
        .filter(fork -> fork.toFile().length() == 0)
        .map(fork -> fork.toFile().getName().replace(INIT_FORK, ""))
        .filter(table -> folder.resolve(table).toFile().length() > 0)
        .limit(2)
        .map(table -> "(%s, %s)".formatted(database, SqlQuoting.literal(table)));
  }

  private static Stream<Path> list(Path folder, String glob) {
    return FileAccess.listIfPresent(folder, glob).stream();
  }
}
