package io.ec2cluster.postgres.internal.migration;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.connection.Keepalives;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Copies a database with this node's pg_dump and pg_restore, through a folder beside its data. */
final class Dump {
  private static final String MARK = "ec2cluster-dump";

  private final Server server;
  private final Endpoint source;
  private final RemoteSite site;

  Dump(Server server, RemoteSite source) {
    this.server = server;
    this.source = source.endpoint();
    this.site = source;
  }

  /** Creates the database in this cluster, without rows. */
  void copySchema(String database) throws InterruptedException {
    copy(database, List.of("--schema-only"), List.of());
  }

  void copyAll(String database, int jobs) throws InterruptedException {
    copy(database, List.of("--jobs=" + jobs, "--compress=1"), List.of("--jobs=" + jobs));
  }

  private void copy(String database, List<String> dumping, List<String> restoring)
      throws InterruptedException {
    // The programs of a killed command may still write into the folder of that one.
    Path folder = server.files().sibling(server.data().path(), MARK);
    server.files().createDirectory(folder);
    try {
      Path passwords = folder.resolve("pgpass");
      server
          .files()
          .write(
              passwords,
              new PassFile(
                      false,
                      source
                          .password()
                          .map(secret -> new PassFile.Login(source.user(), secret))
                          .stream()
                          .toList())
                  .text());
      String archive = folder.resolve("archive").toString();
      dump(database, archive, passwords, dumping);
      restore(database, archive, restoring);
    } finally {
      OwnedFiles.deleteTree(folder);
    }
  }

  private void dump(String database, String archive, Path passwords, List<String> options)
      throws InterruptedException {
    List<String> arguments =
        ImmutableList.<String>builder()
            .addAll(options)
            .add("--no-password", "--format=directory", "--no-sync", "--no-subscriptions")
            .add("--lock-wait-timeout=60000", "--file=" + archive)
            .add(
                "--dbname="
                    + source.url(database, Keepalives.forVersion(server.layout().version())))
            .build();
    run(
        server
            .programs()
            .command("pg_dump", arguments)
            .withEnvironment(site.dumpEnvironment(database))
            .withEnvironment(Map.of("PGPASSFILE", passwords.toString())),
        site.application(),
        "dumping the database '" + database + "'");
  }

  private void restore(String database, String archive, List<String> options)
      throws InterruptedException {
    List<String> arguments =
        ImmutableList.<String>builder()
            .addAll(options)
            .add("--create", "--exit-on-error", "--no-tablespaces", archive)
            .build();
    LocalSql sql = server.sql();
    run(
        sql.client("pg_restore", Site.MAINTENANCE, arguments)
            .withEnvironment(
                sql.options().forDumps().with("synchronous_commit", "local").environment()),
        Site.APPLICATION,
        "restoring the database '" + database + "'");
  }

  private void run(Command command, String application, String purpose)
      throws InterruptedException {
    Map<String, String> environment = Map.of("PGAPPNAME", application, "PGCONNECT_TIMEOUT", "10");
    server.programs().require(command.withEnvironment(environment).within(Site.LONG), purpose);
  }

  /** Deletes the folders of commands that were killed. */
  static void deleteLeftovers(Server server) {
    Path data = server.data().path();
    String beginning = data.getFileName() + "." + MARK + "-";
    try (Stream<Path> siblings = Files.list(data.resolveSibling(""))) {
      siblings
          .filter(path -> String.valueOf(path.getFileName()).startsWith(beginning))
          .toList()
          .forEach(OwnedFiles::deleteTree);
    } catch (IOException failure) {
      throw OwnedFiles.failed("searching beside", data, failure);
    }
  }
}
