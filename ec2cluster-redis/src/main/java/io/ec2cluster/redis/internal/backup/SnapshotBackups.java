package io.ec2cluster.redis.internal.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.redis.internal.replication.DataOnDisk;
import io.ec2cluster.redis.internal.server.AcceptedData;
import io.ec2cluster.redis.internal.server.MoveAside;
import io.ec2cluster.redis.internal.server.PersistenceFiles;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.WritePause;
import io.ec2cluster.redis.internal.steps.SettingsSteps;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Backups.Catalog;
import io.ec2cluster.spi.Backups.DamageException;
import io.ec2cluster.spi.Backups.Request;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Backups of Redis: its RDB file, checked before it is kept and before it is restored. */
public final class SnapshotBackups implements Backups {
  private final OperationContext context;
  private final Supplier<Server> server;

  public SnapshotBackups(OperationContext context, Supplier<Server> server) {
    this.context = context;
    this.server = server;
  }

  @Override
  public Catalog list(String location) {
    SnapshotRepository repository = repository(location);
    Catalog plain = new Catalog(Lists.reverse(repository.list()), Optional.empty());
    return new Catalog(
        plain.backups(),
        plain.logUntil(),
        plain.spans(),
        Map.of(),
        new RepositoryNotes(repository.store()).read());
  }

  @Override
  public boolean keepsNotes() {
    return true;
  }

  @Override
  public void note(String name, String text) {
    new RepositoryNotes(repository(to()).store()).write(name, text);
  }

  @Override
  public void take(StepContext step) throws InterruptedException {
    take(new Request(false, Set.of(), Optional.empty()), step);
  }

  @Override
  public void take(Request request, StepContext step) throws InterruptedException {
    SnapshotRepository repository = repository(to());
    // Refuses another cluster's repository.
    repository.list();
    try (RdbCopy copy = new RdbCopy(server.get(), "backup")) {
      copy.delete();
      Instant saved = new BackgroundSave(server.get()).saveAs(copy, step);
      String name = repository.nameAt(awaitSecondAfter(saved, step));
      step.progress("checking " + name);
      copy.check(name);
      step.progress("copying " + name + " to " + to());
      repository.store().keep(name, copy.file(), Map.of("sha256", copy.sha256()));
    }
    try {
      repository.prune(step.time().now(), request);
    } catch (EnvironmentException failure) {
      step.notDone("old snapshots are still there: " + failure.getMessage());
    }
  }

  @Override
  public List<Step> holdWrites() {
    return List.of(new WritePause(server.get()).untilStop());
  }

  @Override
  public boolean isBlank() {
    return new DataOnDisk(server.get()).preparedRole().isEmpty()
        && server.get().isRunning()
        && server.get().ask().filter(info -> info.keys() == 0).isPresent();
  }

  @Override
  public boolean explainsEmptiness(String location, Backup latest) {
    return server.get().persistence().wasSavedEmptyAfter(latest.finished())
        || repository(location).isEmpty(latest);
  }

  @Override
  public Path folder() {
    return server.get().layout().directory();
  }

  @Override
  public void fetch(String location, Optional<Instant> time, StepContext step)
      throws InterruptedException {
    server.get().makePlaces();
    fetch(restored(), repository(location), time, step);
  }

  @Override
  public String restoreInto(String location, Optional<Instant> time, Path folder, StepContext step)
      throws InterruptedException {
    InspectionServer inspection = new InspectionServer(server.get(), folder);
    RdbCopy copy = inspection.prepare();
    boolean running = false;
    try {
      fetch(copy, repository(location), time, step);
      String use = inspection.start(step);
      running = true;
      return use;
    } finally {
      if (!running) {
        inspection.remove();
      }
    }
  }

  @Override
  public void install(StepContext step) throws InterruptedException {
    if (server.get().isRunning()) {
      throw new EnvironmentException(
          "a server still works in " + folder() + ": stop it, then run this again");
    }
    PersistenceFiles persistence = server.get().persistence();
    Instant now = awaitSecondAfter(step.time().now(), step);
    for (Path old : persistence.all()) {
      step.note("moved " + old + " to " + MoveAside.move(old, now));
    }
    server.get().lastRun().forget();
    // With appendonly, the start makes the first append-only file of it.
    OwnedFiles.rename(restored().file(), persistence.rdbFile());
    SettingsSteps.writeForPrimary(server.get());
    new AcceptedData(server.get()).beginRestore();
  }

  @Override
  public void discard() {
    restored().delete();
  }

  @Override
  public void verify(StepContext step) throws InterruptedException {
    server.get().makePlaces();
    try (RdbCopy copy = new RdbCopy(server.get(), "verify")) {
      fetch(copy, repository(to()), Optional.empty(), step);
    }
  }

  /** Tries each permission that backups need. */
  public Finding inspect() {
    SnapshotRepository repository = repository(to());
    int count = repository.list().size();
    repository.probe();
    return Finding.ok("%s can be read, written and pruned; backups: %d".formatted(to(), count));
  }

  private static void fetch(
      RdbCopy copy, SnapshotRepository repository, Optional<Instant> time, StepContext step)
      throws InterruptedException {
    Backup backup = repository.last(time);
    step.progress("fetching " + backup.id());
    try {
      copy.fetch(repository.store(), backup.id());
    } catch (DamageException damage) {
      // An earlier snapshot loses more than the user has accepted.
      throw new DamageException(
          damage.getMessage()
              + repository.list().stream()
                  .map(Backup::finished)
                  .filter(backup.finished()::isAfter)
                  .findFirst()
                  .map(". 'restore --to %s' takes the snapshot before it"::formatted)
                  .orElse(""),
          damage.backups());
    }
    step.note("the snapshot of %s is whole: %s".formatted(backup.finished(), backup.id()));
  }

  private RdbCopy restored() {
    return new RdbCopy(server.get(), "restore");
  }

  private String to() {
    return context.settings().backup().to().orElseThrow();
  }

  private SnapshotRepository repository(String location) {
    if (!context.settings().backup().options().isEmpty()) {
      throw new UsageException(
          "backup.options is set: expected none, because Redis needs no backup program. Remove it");
    }
    return new SnapshotRepository(context, location);
  }

  /** Names have whole seconds. Waiting for the next one makes them unique, and never too early. */
  private static Instant awaitSecondAfter(Instant time, StepContext step)
      throws InterruptedException {
    Instant next = time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Duration left = Duration.between(step.time().now(), next);
    step.time().sleep(Comparators.min(Comparators.max(left, Duration.ZERO), Duration.ofSeconds(1)));
    return next;
  }
}
