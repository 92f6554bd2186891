package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.collect.Lists;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.format.ConfFile;
import io.ec2cluster.postgres.internal.format.SessionOptions;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TemporaryFolder;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls of {@code pg_upgrade}, and of the {@code initdb} that it needs.
 *
 * @param old the node as it is
 * @param next the node with the new programs
 * @param folder where the new data is made, and the programs work
 */
record PgUpgrade(Server old, Server next, Path folder) {
  /** What the new data must have in common with the old (documentation, "pg_upgrade"). */
  private static final String FORMAT =
      """
      SELECT pg_encoding_to_char(encoding), datcollate, datctype, current_setting('data_checksums'),
        pg_size_bytes(current_setting('wal_segment_size')) >> 20, current_setting('data_directory_mode')
      FROM pg_database WHERE datname = 'template0';
      """;

  private static final int CHECKSUMS_BY_DEFAULT = 18;
  static final Duration TIMEOUT = Duration.ofDays(1);

  /** pg_upgrade names the culprits only in its files. */
  private static final String REPORTS =
      """
      find . -name '*.txt' -exec head -n 20 {} +
      find . -name '*.log' -exec grep -hE 'ERROR|FATAL' {} + | grep -v 'lock file' | tail -n 3
      """;

  /** Progress, and pointers to files that are about to be deleted. */
  private static final Pattern NOISE =
      Pattern.compile(
          ".* ok|-+|Performing .*|Failure, exiting|\\*failure\\*|Consult the last .*|the probable cause .*|.*/pg_ctl\" .*|connection to server on socket .*|Is the server running .*|could not connect to .* the command:");

  Path newData() {
    return folder.resolve("new");
  }

  /** Makes the folder, with empty data in the format of the running server's. */
  void initdb() throws InterruptedException {
    List<String> format = old.sql().row(FORMAT).orElseThrow();
    List<String> arguments =
        Lists.newArrayList(
            "-D",
            newData().toString(),
            "--no-sync",
            "--auth-local=peer",
            "--auth-host=reject",
            "--encoding=" + format.get(0),
            "--lc-collate=" + format.get(1),
            "--lc-ctype=" + format.get(2),
            "--wal-segsize=" + format.get(4));
    if (format.get(3).equals("on")) {
      arguments.add("--data-checksums");
    } else if (next.layout().version() >= CHECKSUMS_BY_DEFAULT) {
      arguments.add("--no-data-checksums");
    }
    if (format.get(5).equals("0750")) {
      arguments.add("--allow-group-access");
    }
    old.files().createDirectory(folder);
    next.programs()
        .require(
            next.programs().command("initdb", arguments).in(folder).within(old.startTimeout()),
            "making empty data of PostgreSQL " + next.layout().version());
  }

  /** The settings files of both servers. They have to be made while the data is in its place. */
  record Settings(String ofOld, String ofNew) {}

  Settings settings(Map<String, String> more) {
    return new Settings(settings(old, more), settings(next, more));
  }

  private static String settings(Server server, Map<String, String> more) {
    Map<String, String> values = new LinkedHashMap<>(server.config().userValues());
    values.putAll(server.inUse().configured());
    values.putAll(more);
    // Before 17.6, a server of pg_upgrade does not start if its file limits the slots.
    values
        .keySet()
        .removeAll(Set.of("data_directory", "external_pid_file", "max_slot_wal_keep_size"));
    return values.entrySet().stream()
        .map(one -> ConfFile.line(one.getKey(), one.getValue()))
        .collect(Collectors.joining());
  }

  /** For a server that must find room beside the running one. */
  Settings smallSettings() {
    return settings(Map.of("shared_buffers", "16MB", "huge_pages", "off"));
  }

  /** Checks the running server, and changes nothing in it. */
  void check() throws InterruptedException {
    Optional<String> failure =
        run(old.data().path(), smallSettings(), "--check", "--old-port=" + old.layout().port());
    if (failure.isPresent()) {
      throw new RefusedException("pg_upgrade --check objects: " + failure.get());
    }
  }

  /** Links the files of stopped data into the new data. */
  void link(Path oldData, Settings settings, int jobs) throws InterruptedException {
    Optional<String> failure = run(oldData, settings, "--jobs=" + jobs);
    if (failure.isPresent()) {
      throw new EnvironmentException("pg_upgrade has failed: " + failure.get());
    }
  }

  /** Returns why it has failed. */
  private Optional<String> run(Path oldData, Settings settings, String... more)
      throws InterruptedException {
    try (TemporaryFolder temporary = new TemporaryFolder(old)) {
      List<String> arguments =
          Lists.newArrayList(
              "--link",
              "--old-bindir=" + old.layout().binDirectory(),
              "--new-bindir=" + next.layout().binDirectory(),
              "--old-datadir=" + oldData,
              "--new-datadir=" + newData(),
              "--old-options=" + serverOptions(temporary, "old", settings.ofOld()),
              "--new-options=" + serverOptions(temporary, "new", settings.ofNew()),
              "--socketdir=" + temporary.path());
      arguments.addAll(List.of(more));
      CommandResult result =
          next.programs()
              .run(
                  next.programs()
                      .command("pg_upgrade", arguments)
                      .withEnvironment(sessions())
                      .in(folder)
                      .within(TIMEOUT));
      return result.succeeded() ? Optional.empty() : Optional.of(explained(result));
    }
  }

  /** The environment of a program that dumps from the old server, or restores into the new one. */
  Map<String, String> sessions() {
    return SessionOptions.ofSuperuser(old.layout().version()).forDumps().environment();
  }

  /**
   * Writes a server's files, and returns its options for a shell. They win over ALTER SYSTEM. With
   * an empty command, WAL stays marked for the archive. An extension's worker could change data, or
   * keep a database from being made anew.
   */
  String serverOptions(TemporaryFolder temporary, String name, String settings) {
    // This folder's name needs no quotes.
    Path place = temporary.path();
    old.files().write(place.resolve(name), settings);
    old.files().write(place.resolve("hba"), "local all all peer\n");
    old.files().write(place.resolve("ident"), "");
    return "--config-file=%1$s/%2$s --hba_file=%1$s/hba --ident_file=%1$s/ident --archive_command= --ssl=off --logging_collector=off --log_destination=stderr --synchronous_standby_names= --max_worker_processes=0"
        .formatted(place, name);
  }

  private String explained(CommandResult failed) throws InterruptedException {
    String reports =
        old.programs()
            .run(old.programs().as(List.of("/bin/sh", "-c", REPORTS)).in(folder))
            .output();
    return Stream.of(failed.output(), failed.errors(), reports)
        .flatMap(String::lines)
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !NOISE.matcher(line).matches())
        .collect(Collectors.joining(" "));
  }

  /** Ends what a killed run has left at work: first whatever could start another server. */
  static void kill(Server node, Path folder) throws InterruptedException {
    List<String> programs = List.of("pg_", "sh", "initdb", "psql", "vacuumdb", "postgres");
    for (Path directory : List.of(folder, folder.resolve("old"), folder.resolve("new"))) {
      Command kill =
          Command.of(
              ServerKill.command(
                  directory, directory.equals(folder) ? programs : List.of("postgres")));
      if (!node.await(
          () -> Interruptible.ask(() -> node.programs().run(kill)).succeeded(),
          Duration.ofSeconds(30),
          Duration.ofMillis(50))) {
        throw new EnvironmentException(
            "processes of an earlier run still work in "
                + directory
                + ": end them, then run this again");
      }
    }
  }
}
