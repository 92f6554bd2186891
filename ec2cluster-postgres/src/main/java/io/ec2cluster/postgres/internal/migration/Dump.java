package io.ec2cluster.postgres.internal.migration;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.connection.Keepalives;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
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
  private final String application;

  Dump(Server server, RemoteSite source) {
    this.server = server;
    this.source = source.endpoint();
    this.application = source.application();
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
      run(
          "pg_dump",
          dumping,
          List.of(
              "--format=directory",
              "--no-sync",
              "--no-subscriptions",
              "--lock-wait-timeout=60000",
              "--file=" + archive,
              "--dbname=" + source.url(database, Keepalives.forVersion(server.layout().version()))),
          Map.of("PGPASSFILE", passwords.toString(), "PGAPPNAME", application),
          "dumping the database '" + database + "'");
      restore(database, archive, restoring);
    } finally {
      OwnedFiles.deleteTree(folder);
    }
  }

  private void restore(String database, String archive, List<String> options)
      throws InterruptedException {
    PostmasterPidFile running =
        server
            .processes()
            .postmaster()
            .orElseThrow(
                () ->
                    new EnvironmentException(
                        "this node's server has stopped: start it, then repeat the command"));
    run(
        "pg_restore",
        options,
        List.of(
            "--create",
            "--exit-on-error",
            "--no-tablespaces",
            "--host=" + running.socketDirectory().orElseThrow(),
            "--port=" + running.port(),
            "--dbname=" + Site.MAINTENANCE,
            archive),
        Map.of(
            "PGAPPNAME",
            Site.APPLICATION,
            "PGOPTIONS",
            LocalSql.options(server.layout().version())
                + " -c default_transaction_read_only=off -c synchronous_commit=local"),
        "restoring the database '" + database + "'");
  }

  private void run(
      String program,
      List<String> options,
      List<String> arguments,
      Map<String, String> environment,
      String purpose)
      throws InterruptedException {
    List<String> all =
        ImmutableList.<String>builder()
            .add("--no-password")
            .addAll(options)
            .addAll(arguments)
            .build();
    server
        .programs()
        .require(
            server
                .programs()
                .command(program, all)
                .withEnvironment(environment)
                .withEnvironment(Map.of("PGCONNECT_TIMEOUT", "10"))
                .within(Site.LONG),
            purpose);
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
