package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ConfTree;
import io.ec2cluster.postgres.internal.server.ConfigFiles;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs pg_rewind, and the crash recovery that must come before it. */
final class PgRewind {
  private static final String NAME = "pg_rewind";

  /**
   * From this version on pg_rewind would run the crash recovery itself, but without knowing
   * Debian's layout.
   */
  private static final int RECOVERS = 13;

  /** From this version on pg_rewind has an option for the place of the settings (release notes). */
  private static final int NAMES_CONFIG = 15;

  private static final String RESTORE = "restore_command";

  private final Server server;
  private final PrimaryLocation primary;

  PgRewind(Server server, PrimaryLocation primary) {
    this.server = server;
    this.primary = primary;
  }

  /** Why pg_rewind cannot be run at all. */
  Optional<String> whyUnavailable() {
    Path program = server.layout().binDirectory().resolve(NAME);
    return Files.isExecutable(program)
        ? Optional.empty()
        : Optional.of("there is no program " + program);
  }

  /** Runs pg_rewind. The password is in libpq's password file. */
  CommandResult run(Path target, boolean dryRun) throws InterruptedException {
    server.login().write();
    List<String> arguments =
        new ArrayList<>(List.of("-D", target.toString(), "--source-server=" + source()));
    if (server.layout().version() >= RECOVERS) {
      arguments.add("--no-ensure-shutdown");
      arguments.addAll(fromArchive(target));
    }
    if (dryRun) {
      arguments.add("--dry-run");
    }
    return server
        .programs()
        .run(server.programs().command(NAME, arguments).within(server.settings().cloneTimeout()));
  }

  /** Lets pg_rewind fetch from the archive the log that this data no longer has. */
  private List<String> fromArchive(Path target) {
    boolean inData = server.layout().configIsInData();
    Path conf = inData ? target.resolve("postgresql.conf") : server.layout().postgresqlConf();
    boolean restores =
        ConfTree.read(conf, server.files().rights()).settings().stream()
            .anyMatch(found -> found.name().equals(RESTORE) && !found.value().isEmpty());
    if (!restores || (!inData && server.layout().version() < NAMES_CONFIG)) {
      return List.of();
    }
    return inData
        ? List.of("--restore-target-wal")
        : List.of("--restore-target-wal", "--config-file=" + conf);
  }

  /**
   * pg_rewind reads restore_command from the settings of the data that it rewinds. A primary
   * ignores it.
   */
  void nameArchive() {
    ConfigFiles config = server.config();
    Map<String, String> values = new LinkedHashMap<>(config.ownedValues());
    Optional<String> restore = server.settings().restoreCommand();
    if (server.settings().manage()
        && restore.isPresent()
        && server.layout().version() >= RECOVERS) {
      values.put(RESTORE, restore.get());
      config.write(values, Role.PRIMARY, true);
    }
  }

  /** Syncs everything to disk. pg_rewind does this last and may have been killed before. */
  void sync(Path target) throws InterruptedException {
    server.programs().sync(target, server.settings().cloneTimeout());
  }

  /** Waits for a pg_rewind that a killed run may have left running. */
  void awaitEarlierRuns(Path target, StepContext step) throws InterruptedException {
    step.await(
        "the pg_rewind of an earlier run to end",
        server.settings().cloneTimeout(),
        "postgres.clone-timeout",
        () -> ProcessHandle.allProcesses().noneMatch(process -> rewinds(process, target)));
  }

  private static boolean rewinds(ProcessHandle process, Path target) {
    ProcessHandle.Info info = process.info();
    return info.command().orElse("").endsWith(NAME)
        && Arrays.asList(info.arguments().orElse(new String[0])).contains(target.toString());
  }

  private String source() {
    return SourceConninfo.of(server, primary, "ec2cluster")
        .with("dbname", ServerConnection.DATABASE)
        .text();
  }
}
