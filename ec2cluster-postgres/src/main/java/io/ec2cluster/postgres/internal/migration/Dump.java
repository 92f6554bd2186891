package io.ec2cluster.postgres.internal.migration;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.connection.Keepalives;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A dump of one of the source's databases, in a folder beside this node's data until it is closed.
 */
final class Dump implements AutoCloseable {
  private static final String MARK = "ec2cluster-dump";
  private static final ImmutableList<String> OF_EVERY_DUMP =
      ImmutableList.of(
          "--no-password",
          "--format=directory",
          "--no-sync",
          "--no-subscriptions",
          "--lock-wait-timeout=60000",
          "--exclude-schema=" + Migration.PREFIX + "_comparison");

  /** All processes together may take as much as the server's cache, and each up to 1 GB. */
  private static final String INDEX_MEMORY =
      "greatest(pg_size_bytes(current_setting('maintenance_work_mem')), least(pg_size_bytes(current_setting('shared_buffers')) / %d, 1 << 30)) / 1024";

  private final Sides sides;
  private final Server server;
  private final String database;
  private final Path folder;
  private final Path archive;

  Dump(Sides sides, String database) {
    this.sides = sides;
    this.server = sides.server();
    this.database = database;
    // The programs of a killed command may still write into the folder of that one.
    this.folder = server.files().sibling(server.data().path(), MARK);
    this.archive = folder.resolve("archive");
    server.files().createDirectory(folder);
  }

  /** Runs pg_dump with these options, once, and returns what it has written. */
  List<DumpEntry> take(List<String> options) throws InterruptedException {
    RemoteSite site = sides.source();
    Endpoint source = site.endpoint();
    Path passwords = folder.resolve("pgpass");
    server.files().write(passwords, source.passFile().text());
    List<String> arguments =
        ImmutableList.<String>builder()
            .addAll(options)
            .addAll(OF_EVERY_DUMP)
            .add("--file=" + archive)
            .add(
                "--dbname="
                    + source.url(database, Keepalives.forVersion(server.layout().version())))
            .build();
    require(
        named(
            server
                .programs()
                .command("pg_dump", arguments)
                .withEnvironment(site.dumpEnvironment(database))
                .withEnvironment(Map.of("PGPASSFILE", passwords.toString())),
            site.application()),
        "dumping");
    return list(archive, site);
  }

  /** The entries that this cluster's database lacks. */
  List<DumpEntry> missing(List<DumpEntry> entries) throws InterruptedException {
    Path own = server.files().sibling(archive, "own");
    List<String> arguments =
        ImmutableList.<String>builder()
            .addAll(OF_EVERY_DUMP)
            .add("--schema-only", "--file=" + own)
            .build();
    require(
        named(server.sql().client("pg_dump", database, arguments), Site.APPLICATION),
        "reading this cluster's copy of");
    // Overloaded operators share a title.
    Multiset<String> present =
        HashMultiset.create(Lists.transform(list(own, sides.target()), DumpEntry::title));
    List<DumpEntry> missing = new ArrayList<>();
    for (DumpEntry entry : entries) {
      if (!present.remove(entry.title())) {
        missing.add(entry);
      }
    }
    return missing;
  }

  private List<DumpEntry> list(Path dump, Site origin) throws InterruptedException {
    Command command =
        server
            .programs()
            .command("pg_restore", List.of("--list", "--verbose", "--create", dump.toString()));
    return DumpEntry.without(
        DumpEntry.parse(
            require(command.within(Site.SHORT), "listing the dump of").output(),
            Set.copyOf(origin.column(Site.MAINTENANCE, "SELECT rolname FROM pg_roles"))),
        entry ->
            entry.is("TRIGGER") && entry.title().endsWith(" " + Migration.PREFIX + "_comparison"));
  }

  /** Restores entries in their order. If the database is among them, it is created. */
  void restore(List<DumpEntry> entries, int jobs) throws InterruptedException {
    if (!entries.isEmpty()) {
      require(restoring(entries, jobs, List.of("--exit-on-error")), "restoring");
    }
  }

  /** Restores entries whose objects may not exist, and returns the server's words about those. */
  List<String> restoreWherePossible(List<DumpEntry> entries) throws InterruptedException {
    if (entries.isEmpty()) {
      return List.of();
    }
    Command command = restoring(entries, 1, List.of());
    CommandResult result = server.programs().run(command);
    List<String> errors =
        result.errors().lines().filter(line -> line.startsWith("pg_restore: error: ")).toList();
    if (!result.succeeded()
        && (errors.isEmpty()
            || !errors.stream().allMatch(line -> line.endsWith(" does not exist")))) {
      throw ServerPrograms.failed(command, "restoring the database '" + database + "'", result);
    }
    return errors.stream().map(line -> line.substring(line.lastIndexOf(": ") + 1).strip()).toList();
  }

  private Command restoring(List<DumpEntry> entries, int jobs, List<String> options)
      throws InterruptedException {
    Path list = folder.resolve("list");
    server
        .files()
        .write(
            list, entries.stream().map(entry -> entry.id() + "\n").collect(Collectors.joining()));
    boolean creates = entries.stream().anyMatch(entry -> entry.is("DATABASE -"));
    List<String> arguments =
        ImmutableList.<String>builder()
            .addAll(options)
            .addAll(creates ? List.of("--create") : List.of())
            .add("--jobs=" + jobs, "--no-tablespaces", "--use-list=" + list, archive.toString())
            .build();
    LocalSql sql = server.sql();
    return named(
        sql.client("pg_restore", creates ? Site.MAINTENANCE : database, arguments)
            .withEnvironment(
                sql.options()
                    .forDumps()
                    .with("synchronous_commit", "local")
                    .with("session_replication_role", "replica")
                    .with(
                        "maintenance_work_mem",
                        String.valueOf(sides.target().number(INDEX_MEMORY.formatted(jobs))))
                    .environment()),
        Site.APPLICATION);
  }

  private static Command named(Command command, String application) {
    return command
        .withEnvironment(Map.of("PGAPPNAME", application, "PGCONNECT_TIMEOUT", "10"))
        .within(Site.LONG);
  }

  private CommandResult require(Command command, String activity) throws InterruptedException {
    return server.programs().require(command, activity + " the database '" + database + "'");
  }

  @Override
  public void close() {
    OwnedFiles.deleteTree(folder);
  }

  /** Deletes the folders of commands that were killed. */
  static void deleteLeftovers(Server server) {
    Path data = server.data().path();
    String beginning = data.getFileName() + "." + MARK + "-";
    FileAccess.list(data.resolveSibling(""), "*").stream()
        .filter(path -> String.valueOf(path.getFileName()).startsWith(beginning))
        .forEach(OwnedFiles::deleteTree);
  }
}
