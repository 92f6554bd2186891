package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.data.DebianDefaultCluster;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.server.PgBackRest;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/** The backups of this node's server. Not thread-safe. */
public final class PostgresBackups implements Backups {
  /** For whatever moves the data. pgBackRest itself ends if its peers are silent. */
  static final Duration TRANSFER_TIMEOUT = Duration.ofDays(2);

  private static final Duration FULL_BACKUP_INTERVAL = Duration.ofDays(7);

  private static final String ARCHIVER =
      """
      SELECT current_setting('archive_mode'), coalesce(last_failed_time > coalesce(last_archived_time, '-infinity'), false),
        coalesce(last_failed_wal, '-'), current_setting('archive_command') FROM pg_stat_archiver;
      """;

  /** A recovery to a time ends at the first commit after it, so there has to be one. */
  private static final String SWITCH =
      """
      SET synchronous_commit = local;
      SELECT pg_logical_emit_message(true, 'ec2cluster', 'restore');
      SELECT pg_walfile_name(pg_switch_wal());
      """;

  private final Supplier<Server> servers;
  private Optional<ScratchRestore> fetched = Optional.empty();

  /** The timeline of this node's data, once a restore has treated that as the primary's. */
  private OptionalInt flushed = OptionalInt.empty();

  public PostgresBackups(Supplier<Server> servers) {
    this.servers = servers;
  }

  @Override
  public Catalog list(String location) throws InterruptedException {
    return read(location).catalog();
  }

  private Stanza read(String location) throws InterruptedException {
    Server server = servers.get();
    Stanza stanza = Stanza.read(server, location);
    if (location.equals(program().to())
        && !stanza.backups().isEmpty()
        && Files.exists(server.data().path().resolve("global/pg_control"))) {
      ControlFile control = server.data().control();
      if (!stanza.identity().equals(Optional.of(control.systemIdentifier()))
          && !new DebianDefaultCluster(server).isUntouched(control)) {
        throw new RefusedException(
            "%s holds the backups of another cluster: their system identifier is %s, that of %s is %s. Give backup.to another location; nothing overrides this"
                .formatted(
                    location,
                    stanza.identity().orElse("unknown"),
                    server.data().path(),
                    control.systemIdentifier()));
      }
    }
    return stanza;
  }

  private PgBackRest program() {
    return new PgBackRest(servers.get());
  }

  /** The step that lets a primary archive from its start on. A failure does not keep it down. */
  public Step preparation() {
    return Step.named("prepare the repository")
        .description("Let " + program().to() + " take the log of this cluster")
        .check(
            step ->
                servers.get().files().holds(prepared(), program().to())
                    ? Check.State.DONE
                    : Check.State.NEEDED)
        .action(
            step -> {
              try {
                Stanza unused = prepare();
              } catch (EnvironmentException | RefusedException failed) {
                step.notDone(
                    "nothing is archived until 'ec2cluster backup now' succeeds: "
                        + failed.getMessage());
              }
            });
  }

  private Path prepared() {
    return program().folder().resolve("prepared");
  }

  private Stanza prepare() throws InterruptedException {
    Server server = servers.get();
    PgBackRest program = program();
    program.configure();
    Stanza stanza = read(program.to());
    if (!stanza.identity().equals(Optional.of(server.data().control().systemIdentifier()))) {
      if (stanza.identity().isEmpty()) {
        if (stanza.hasLog(program.stanza())) {
          throw new RefusedException(
              program.to()
                  + " holds archived log, and no list of backups: put its folder 'backup' back, or empty the location, or give backup.to another one");
        }
        // A stanza-create that was cut off after its first file would be refused for ever.
        server
            .programs()
            .require(
                program.command(
                    program.to(), "--recurse", "repo-rm", "archive/" + program.stanza()),
                "preparing " + program.to());
      }
      // Other data may have left a stanza here, and no backup.
      String verb = stanza.identity().isPresent() ? "stanza-upgrade" : "stanza-create";
      server
          .programs()
          .require(
              program.command(program.to(), "--stanza=" + program.stanza(), "--no-online", verb),
              "preparing " + program.to());
    }
    server.files().write(prepared(), program.to());
    return stanza;
  }

  @Override
  public void take(StepContext step) throws InterruptedException {
    Server server = servers.get();
    PgBackRest program = program();
    Optional<String> off = notArchiving(server.sql().row(ARCHIVER).orElseThrow());
    if (off.isPresent()) {
      throw new RefusedException(off.get());
    }
    // The caller has the lock of backups, so one that still runs is that of a killed process.
    ScratchRestore.kill(server, program.folder());
    Instant recent =
        step.time()
            .now()
            .minus(
                Comparators.min(FULL_BACKUP_INTERVAL, server.context().settings().backup().keep()));
    boolean full =
        prepare().backups().stream()
            .noneMatch(one -> one.kind().equals("full") && one.started().isAfter(recent));
    String type = full ? "full" : "incr";
    step.progress("taking a backup of type " + type);
    server
        .programs()
        .require(
            program
                .command(program.to(), "--stanza=" + program.stanza(), "--type=" + type, "backup")
                .in(program.folder())
                .within(TRANSFER_TIMEOUT),
            "the backup to " + program.to());
    step.note(
        "backup "
            + Iterables.getLast(Stanza.read(server, program.to()).backups()).id()
            + " is in "
            + program.to());
  }

  @Override
  public Optional<String> archiveProblem() throws InterruptedException {
    List<String> archiver = servers.get().sql().probeOrFail(ARCHIVER).get(0);
    return notArchiving(archiver)
        .or(
            () ->
                Optional.of(archiver)
                    .filter(row -> row.get(1).equals("t"))
                    .map(
                        row ->
                            "archiving %s to %s fails, and the log fills the disk meanwhile: the server's log says why"
                                .formatted(row.get(2), program().to())));
  }

  private Optional<String> notArchiving(List<String> archiver) {
    return archiver.get(0).equals("on") && archiver.get(3).equals(program().archiveCommand())
        ? Optional.empty()
        : Optional.of(
            "the server does not archive to "
                + program().to()
                + ": run 'ec2cluster init' on every node, then restart this server or run 'ec2cluster handover'");
  }

  @Override
  public void flush(StepContext step) throws InterruptedException {
    flushed = OptionalInt.of(ownTimeline());
    Server server = servers.get();
    if (server.processes().postmaster().isEmpty()) {
      Optional<String> left = new UnarchivedWal(server).archive(Integer.MAX_VALUE, step);
      if (left.isPresent()) {
        throw new EnvironmentException(left.get());
      }
      if (!server.data().isEmpty() && !server.data().control().stoppedInOrder()) {
        step.note("the server has crashed: its last, unfinished log file stays with the old data");
      }
    } else if (ServerState.ask(server).filter(ServerState::inRecovery).isEmpty()) {
      Path ready =
          server
              .data()
              .path()
              .resolve("pg_wal/archive_status")
              .resolve(Iterables.getLast(server.sql().rows(SWITCH)).get(0) + ".ready");
      step.await(
          "the current log to be archived ('ec2cluster status' shows if that fails)",
          server.startTimeout(),
          "postgres.start-timeout",
          () -> !Files.exists(ready));
    }
  }

  @Override
  public Path folder() {
    return servers.get().data().path().resolveSibling("");
  }

  @Override
  public void fetch(String location, Optional<Instant> time, StepContext step)
      throws InterruptedException {
    new StagedDataDirectory(servers.get()).requireNoMountPoint();
    program().require();
    ScratchRestore scratch = scratch(location);
    scratch.restore(time, false, flushed, step);
    fetched = Optional.of(scratch);
  }

  /** The log names the folders of tablespaces, so a second server would write into the first's. */
  private ScratchRestore scratch(String location) throws InterruptedException {
    Server server = servers.get();
    Path links = server.data().path().resolve("pg_tblspc");
    if (Optional.ofNullable(links.toFile().list()).filter(names -> names.length > 0).isPresent()) {
      throw new RefusedException(
          server.data().path()
              + " has tablespaces, whose folders a restore beside it would overwrite: run this on a node without data; nothing overrides this");
    }
    return new ScratchRestore(server, read(location));
  }

  @Override
  public void install(StepContext step) throws InterruptedException {
    new StagedDataDirectory(servers.get()).replaceWith(fetched.orElseThrow().data(), step);
    OwnedFiles.deleteTree(prepared());
  }

  @Override
  public void discard() throws InterruptedException {
    ScratchRestore.discard(servers.get());
  }

  @Override
  public void verify(StepContext step) throws InterruptedException {
    try {
      scratch(program().to()).restore(Optional.empty(), true, OptionalInt.empty(), step);
    } finally {
      boolean interrupted = Thread.interrupted();
      discard();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Tries what backups need: to read the repository, and to write and delete a file of its own. */
  public Finding inspect() throws InterruptedException {
    Server server = servers.get();
    PgBackRest program = program();
    program.require();
    int count = read(program.to()).backups().size();
    String probe = server.files().sibling(Path.of("ec2cluster"), "doctor").toString();
    server
        .programs()
        .require(
            program.command(program.to(), "repo-put", probe).withInput("doctor"),
            "writing to " + program.to());
    server
        .programs()
        .require(program.command(program.to(), "repo-rm", probe), "deleting in " + program.to());
    return Finding.ok(
        "%s can be read, written and pruned; backups: %d".formatted(program.to(), count));
  }

  /** By the histories, because the control file lags until the checkpoint after a promotion. */
  private int ownTimeline() throws InterruptedException {
    Server server = servers.get();
    return Math.max(server.data().newestHistory(), server.data().control().timeline());
  }
}
