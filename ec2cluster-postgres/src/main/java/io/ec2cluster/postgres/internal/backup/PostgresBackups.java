package io.ec2cluster.postgres.internal.backup;

import static io.ec2cluster.internal.os.threads.CleanUp.evenIfInterrupted;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.primary.steps.RoleRecords;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.access.RestoredUsers;
import io.ec2cluster.postgres.internal.backup.ScratchServer.Purpose;
import io.ec2cluster.postgres.internal.data.DebianDefaultCluster;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.DebianCluster;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.postgres.internal.table.TableRestore;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Backups.Catalog;
import io.ec2cluster.spi.Backups.Request;
import io.ec2cluster.spi.Backups.TableRequest;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** The backups of this node's server. Not thread-safe. */
public final class PostgresBackups implements Backups, Backups.Tables {
  /** For whatever moves the data. pgBackRest itself ends if its peers are silent. */
  static final Duration TRANSFER_TIMEOUT = Duration.ofDays(2);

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

  private static final String MARK = "ec2cluster-restore";

  private Supplier<Server> servers;
  private Optional<Path> fetched = Optional.empty();

  /** This node with the programs that the fetched data needs. */
  private Optional<Server> fetchedFor = Optional.empty();

  /** Whether the repository takes the log of that data already. */
  private boolean fetchedIsCurrent;

  /** Whether what was fetched is from {@code backup.from}. */
  private boolean copy;

  /**
   * The last listing, if it was of {@code backup.to}. Core makes one before a backup or restore.
   */
  private Optional<BackupSurvey> listed = Optional.empty();

  /** Whether a restore has treated this node's data as the primary's. */
  private boolean flushed;

  /** What a restore had found out when it deleted the data. */
  private Optional<Source> beforeDeletion = Optional.empty();

  /**
   * What replaces this node's data.
   *
   * @param sound whether that is a primary's sound data, which has what a hole in the archive lacks
   */
  private record Source(BackupSurvey survey, boolean sound) {}

  public PostgresBackups(Supplier<Server> servers) {
    this.servers = servers;
  }

  @Override
  public Catalog list(String location) throws InterruptedException {
    try (EarlyListing early = new EarlyListing(servers.get(), location)) {
      return catalog(location, Optional.of(early));
    }
  }

  @Override
  public Catalog survey(String location) throws InterruptedException {
    return catalog(location, Optional.empty());
  }

  /** An exact look has no early listing. */
  private Catalog catalog(String location, Optional<EarlyListing> early)
      throws InterruptedException {
    boolean exact = early.isEmpty();
    listed = Optional.empty();
    Stanza stanza = read(location);
    Generations generations = new Generations(servers.get(), stanza);
    if (stanza.backups().isEmpty()) {
      return generations.before(new Catalog(List.of(), Optional.empty()), exact);
    }
    Archive archive = stanza.archive(exact, early);
    // Each note costs a call of pgBackRest, and so does each part of the listing.
    Future<Map<String, String>> notes = DaemonThreads.submit("backup-notes", archive::notes);
    try {
      BackupSurvey survey = BackupSurvey.of(servers.get(), stanza, archive, OptionalInt.empty());
      listed = Optional.of(survey).filter(any -> location.equals(program().to()));
      return generations.before(
          (exact ? survey.dated(OptionalInt.empty()) : survey)
              .catalog(DaemonThreads.resultOf(notes)),
          exact);
    } finally {
      notes.cancel(true);
    }
  }

  /** The stanza of the last listing, which serves only once, or else a new reading. */
  private Stanza justListed(String location) throws InterruptedException {
    Optional<Stanza> known =
        listed.map(BackupSurvey::stanza).filter(stanza -> stanza.location().equals(location));
    listed = Optional.empty();
    return known.isPresent() ? known.get() : read(location);
  }

  private Stanza read(String location) throws InterruptedException {
    Server server = servers.get();
    Stanza stanza = Stanza.read(server, location);
    if (location.equals(program().to())
        && !stanza.generations().isEmpty()
        && Files.exists(server.data().path().resolve("global/pg_control"))
        && ruin().isEmpty()) {
      ControlFile control = server.data().control();
      if (!stanza.identity().equals(Optional.of(control.systemIdentifier()))
          && !new DebianDefaultCluster(server).isUntouched(control)
          && !new Generations(server, stanza)
              .areOurs(stanza.identity().orElse(""), control.systemIdentifier())) {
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

  @Override
  public Optional<String> ruin() throws InterruptedException {
    return DamagedDataCheck.of(servers.get());
  }

  @Override
  public boolean keepsNotes() {
    return true;
  }

  @Override
  public void note(String name, String text) throws InterruptedException {
    Archive.write(servers.get(), name, text);
  }

  @Override
  public boolean isUnapplied() {
    return !program().isConfigured();
  }

  private PgBackRest program() {
    return new PgBackRest(servers.get());
  }

  /** The step that lets a primary archive from its start on. A failure does not keep it down. */
  public Step preparation() {
    return Step.named("prepare the repository")
        .description("Let " + program().to() + " take the WAL of this cluster")
        .doneIf(() -> servers.get().files().holds(prepared(), program().to()))
        .action(step -> {
          try {
            var _ = prepare();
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
    Stanza stanza = justListed(program.to());
    new StanzaSetUp(server).complete(stanza);
    server.files().write(prepared(), program.to());
    return stanza;
  }

  @Override
  public void take(StepContext step) throws InterruptedException {
    take(new Request(false, Set.of(), Optional.empty()), step);
  }

  @Override
  public void take(Request request, StepContext step) throws InterruptedException {
    Server server = servers.get();
    PgBackRest program = program();
    Optional<String> off = notArchiving(server.sql().row(ARCHIVER).orElseThrow());
    if (off.isPresent()) {
      throw new RefusedException(off.get());
    }
    // The caller has the lock of backups, so one that still runs is that of a killed process.
    ScratchServer.kill(server, program.folder());
    boolean hasControl = listed.isPresent() && listed.get().archive().has(Archive.CONTROL);
    new BackupRun(server, request, step).take(prepare(), hasControl);
  }

  @Override
  public Map<String, String> usersInForce() throws InterruptedException {
    return RestoredUsers.inForce(servers.get());
  }

  @Override
  public Optional<String> archiveProblem() throws InterruptedException {
    List<String> archiver = servers.get().sql().probeOrFail(ARCHIVER).get(0);
    return notArchiving(archiver)
        .or(() ->
            Optional.of(archiver)
                .filter(row -> row.get(1).equals("t"))
                .map(row ->
                    "archiving %s to %s fails, and the WAL fills the disk meanwhile: the server's log says why"
                        .formatted(row.get(2), program().to())));
  }

  private Optional<String> notArchiving(List<String> archiver) {
    return archiver.get(0).equals("on")
            && new ArchiveCommands(servers.get()).isOurs(archiver.get(3))
        ? Optional.empty()
        : Optional.of(
            "the server does not archive to "
                + program().to()
                + ": run 'ec2cluster init' on every node, then restart this server or run 'ec2cluster handover'");
  }

  @Override
  public void flush(StepContext step) throws InterruptedException {
    flushed = true;
    Server server = servers.get();
    UnarchivedWal unarchived = new UnarchivedWal(server);
    Optional<String> left = unarchived.sendKept(step);
    if (server.processes().postmaster().isEmpty()) {
      left = left.isPresent() ? left : unarchived.send(step);
    } else if (ServerState.ask(server).filter(ServerState::inRecovery).isEmpty()) {
      Path ready =
          server
              .data()
              .path()
              .resolve("pg_wal/archive_status")
              .resolve(Iterables.getLast(server.sql().rows(SWITCH)).get(0) + ".ready");
      step.await(
          "the current WAL to be archived ('ec2cluster status' shows if that fails)",
          server.startTimeout(),
          "postgres.start-timeout",
          () -> !Files.exists(ready));
    }
    if (left.isPresent()) {
      throw new EnvironmentException(left.get());
    }
  }

  @Override
  public Path folder() {
    return servers.get().data().path().resolveSibling("");
  }

  @Override
  public void fetch(String location, Optional<Instant> time, StepContext step)
      throws InterruptedException {
    Source source = beforeDeletion.isPresent() ? beforeDeletion.get() : source(location, time);
    BackupSurvey survey = source.survey();
    Server server = reading(survey);
    try (ScratchServer scratch =
        new ScratchServer(server, survey.stanza(), Purpose.REPLACEMENT, beside())) {
      Recovery recovery = new Recovery(server, survey, scratch, time, step);
      reservedTimeline().ifPresent(recovery::skipTimeline);
      copy = !location.equals(program().to());
      scratch.guard(() -> {
        RestorePath route = recovery.unpack(survey.routesTo(time, source.sound(), step));
        if (flushed && time.isEmpty()) {
          recovery.addUnfinishedSegment(route);
        }
        recovery.replay(route);
        if (copy) {
          RestoredCopyIsolation.apply(scratch.server(), step);
        }
        // The latest state of a sound primary has today's users.
        if (time.isPresent() || !source.sound()) {
          RestoredUsers.apply(scratch.server(), step);
        }
      });
      scratch.finish();
      if (copy) {
        RestoredCopyIsolation.applyToSettings(server, scratch.data(), step);
      }
      fetched = Optional.of(scratch.data());
      fetchedFor = Optional.of(server);
      fetchedIsCurrent = survey.stanza().isCurrent();
    }
  }

  private Server reading(BackupSurvey survey) throws InterruptedException {
    return new Generations(servers.get(), survey.stanza()).reading(survey.stanza());
  }

  private Path beside() {
    return servers.get().files().sibling(servers.get().data().path(), MARK);
  }

  private Source source(String location, Optional<Instant> time) throws InterruptedException {
    new StagedDataDirectory(servers.get()).requireNoMountPoint();
    program().require();
    if (time.isPresent()) {
      RestoredUsers.requireKnown(servers.get());
    }
    boolean sound = flushed && ruin().isEmpty();
    Generations generations = generations(location);
    Stanza stanza = generations.at(time);
    // The other members learn of a change of version only from the role record.
    if (!stanza.version().equals(Optional.of(Integer.toString(servers.get().layout().version())))
        && !generations.areOurs(stanza.identity().orElse(""))) {
      stanza.requireSameVersion();
    }
    OptionalInt timeline =
        sound ? OptionalInt.of(servers.get().data().ownTimeline()) : OptionalInt.empty();
    return new Source(forRestore(generations, time, timeline), sound);
  }

  private Generations generations(String location) throws InterruptedException {
    // Between a restore's plan and its flush the log has grown, but its backup is still there.
    return new Generations(servers.get(), flushed ? justListed(location) : read(location));
  }

  private BackupSurvey forRestore(
      Generations generations, Optional<Instant> time, OptionalInt timeline)
      throws InterruptedException {
    Stanza stanza = generations.at(time);
    if (stanza.isCurrent() && !stanza.location().equals(program().to())) {
      stanza.requireSameVersion();
    }
    OptionalInt own = stanza.isCurrent() ? timeline : OptionalInt.empty();
    BackupSurvey survey =
        BackupSurvey.of(generations.reading(stanza), stanza, stanza.archive(true), own);
    return time.isEmpty() && survey.isUnbroken() ? survey : survey.dated(own);
  }

  @Override
  public void install(StepContext step) throws InterruptedException {
    LogVolume.keep(servers.get(), fetched.orElseThrow(), step);
    new StagedDataDirectory(servers.get())
        .replaceWith(fetched.orElseThrow(), beforeDeletion.isPresent(), step);
    if (copy || !fetchedIsCurrent) {
      OwnedFiles.deleteTree(prepared());
    }
    Server next = fetchedFor.orElseThrow();
    // After a kill the data may have its version already, and Debian's cluster not yet.
    PostgresLayout now = servers.get().layout();
    if (next.layout().version() != now.debian().map(DebianCluster::version).orElse(now.version())) {
      new OtherVersion(servers.get()).switchTo(next);
      servers = Suppliers.memoize(next::foundAnew);
    }
  }

  @Override
  public String restoreInto(String location, Optional<Instant> time, Path folder, StepContext step)
      throws InterruptedException {
    if (folder.startsWith(servers.get().data().path())) {
      throw new UsageException(
          "--into: found %s, expected a folder outside of the data directory, because every backup and new replica would copy it"
              .formatted(folder));
    }
    BackupSurvey survey = forRestore(generations(location), time, OptionalInt.empty());
    Server server = reading(survey);
    boolean running = false;
    try (ScratchServer scratch =
        new ScratchServer(server, survey.stanza(), Purpose.INSPECTION, folder)) {
      Recovery recovery = new Recovery(server, survey, scratch, time, step);
      scratch.guard(() -> recovery.replay(recovery.unpack(survey.routesTo(time, false, step))));
      RestoredCopyIsolation.apply(scratch.server(), step);
      scratch.finish();
      running = true;
    } finally {
      if (!running) {
        remove(folder);
      }
    }
    return """
    the restored server runs in %1$s
      connect:   %2$spsql -h %1$s -p %3$d DATABASE
      remove it: %2$s%4$s stop -D %1$s && sudo rm -r %1$s%6$s
    to get rows or a table back, with its partitions and without firing triggers, run this on the primary:
      ec2cluster restore --to %5$s --table TABLE --merge\
    """
        .formatted(
            folder,
            "sudo -u " + server.layout().user() + " ",
            server.layout().port(),
            server.layout().binDirectory().resolve("pg_ctl"),
            time.map(Instant::toString).orElse("latest"),
            Files.exists(ScratchTablespaces.beside(folder))
                ? " " + ScratchTablespaces.beside(folder)
                : "");
  }

  @Override
  public Optional<Tables> tables() {
    return Optional.of(this);
  }

  @Override
  public void check(TableRequest request, StepContext step) throws InterruptedException {
    new TableRestore(servers.get(), request, step).check();
  }

  @Override
  public String restore(TableRequest request, StepContext step) throws InterruptedException {
    Server server = servers.get();
    BackupSurvey survey =
        forRestore(
            generations(request.location()),
            request.time(),
            OptionalInt.of(servers.get().data().ownTimeline()));
    Server reading = reading(survey);
    TableRestore table = new TableRestore(server, request, step);
    Path folder = beside();
    try (ScratchServer scratch =
        new ScratchServer(reading, survey.stanza(), Purpose.EXTRACTION, folder)) {
      table.cancel();
      Recovery recovery = new Recovery(reading, survey, scratch, request.time(), step);
      scratch.guard(() -> {
        recovery.replay(recovery.unpack(survey.routesTo(request.time(), false, step)));
        table.save(scratch.server(), folder.resolve("rows"));
      });
      remove(scratch.data());
      Path data = server.data().path();
      new RestoreDiskGuard(List.of(data, data.resolve("pg_wal")), table::cancel).run(table::apply);
      return table.advice();
    } finally {
      evenIfInterrupted(table::cancel);
      remove(folder);
    }
  }

  @Override
  public void discard() throws InterruptedException {
    for (Path folder : servers.get().data().leftovers(MARK)) {
      remove(folder);
    }
  }

  private void remove(Path folder) throws InterruptedException {
    evenIfInterrupted(() -> ScratchServer.remove(servers.get(), folder));
  }

  @Override
  public void verify(StepContext step) throws InterruptedException {
    BackupSurvey survey =
        forRestore(generations(program().to()), Optional.empty(), OptionalInt.empty());
    try (ScratchServer scratch =
        new ScratchServer(reading(survey), survey.stanza(), Purpose.TRIAL, beside())) {
      Recovery recovery = new Recovery(reading(survey), survey, scratch, Optional.empty(), step);
      RestorePath route = survey.routesTo(Optional.empty(), true, step).get(0);
      try {
        scratch.guard(() -> recovery.replay(recovery.unpack(List.of(route))));
      } catch (EnvironmentException failed) {
        if (recovery.damagedSegment().isPresent()) {
          survey.archive().noteDamage(servers.get(), recovery.damagedSegment().get(), step);
        }
        throw failed;
      }
      recovery.readAll(route.set());
    } finally {
      discard();
    }
  }

  @Override
  public Optional<InPlace> inPlace() {
    return Optional.of(new WithoutCopy());
  }

  private final class WithoutCopy implements InPlace {
    @Override
    public Optional<String> whyNeeded() {
      return ScratchTablespaces.obstacle(servers.get(), Purpose.REPLACEMENT);
    }

    @Override
    public long roomGained() throws InterruptedException {
      return new StagedDataDirectory(servers.get()).roomOfTables();
    }

    @Override
    public void checkFiles(String location, Optional<Instant> time, StepContext step)
        throws InterruptedException {
      Source source = source(location, time);
      new ChecksumCheck(servers.get(), source.survey(), step)
          .requireOne(source.survey().routesTo(time, source.sound(), step), Purpose.REPLACEMENT);
    }

    @Override
    public void deleteData(String location, Optional<Instant> time, StepContext step)
        throws InterruptedException {
      Source source = source(location, time);
      var _ = source.survey().routesTo(time, source.sound(), step);
      beforeDeletion = Optional.of(source);
      new StagedDataDirectory(servers.get()).deleteTables();
      new WalReserve(servers.get()).delete();
    }

    @Override
    public void verifyFiles(StepContext step) throws InterruptedException {
      BackupSurvey survey =
          forRestore(generations(program().to()), Optional.empty(), OptionalInt.empty());
      new ChecksumCheck(servers.get(), survey, step)
          .requireOne(survey.routesTo(Optional.empty(), true, step).subList(0, 1), Purpose.TRIAL);
    }
  }

  /** Tries what backups need: to read the repository, and to write once it has a backup. */
  public Finding inspect() throws InterruptedException {
    PgBackRest program = program();
    program.require();
    int count = read(program.to()).backups().size();
    if (count > 0) {
      note(Archive.PROBE, "");
    }
    return Finding.ok(
        "%s can be read%s; backups: %d"
            .formatted(program.to(), count > 0 ? " and written" : "", count));
  }

  private OptionalLong reservedTimeline() {
    return RoleRecords.find(servers.get().context())
        .map(RoleRecord::highestTimeline)
        .orElse(OptionalLong.empty());
  }
}
