package io.ec2cluster.internal.commands.role;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.backup.InMemoryBackups;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Backups that restore the data of one {@link MemoryEngine}, and note what they do to it. */
final class MemoryRepository extends InMemoryBackups implements Backups.Tables {
  final List<String> changes = new ArrayList<>();

  /** What can be restored; none stands for every time since the first backup. */
  List<Span> spans = List.of();

  Runnable duringFetch = () -> {};
  Optional<String> archiveProblem = Optional.empty();

  /** Why the data cannot be kept aside. */
  Optional<String> needsDiscard = Optional.empty();

  boolean unreadable;

  /** Whether it restores tables and in place. Otherwise it has no log, and holds the writes. */
  boolean versatile = true;

  private final MemoryEngine engine;

  MemoryRepository(MemoryEngine engine, Time time) {
    super(time);
    this.engine = engine;
  }

  @Override
  public Catalog list(String location) {
    Catalog all = super.list(location);
    return spans.isEmpty()
        ? all
        : new Catalog(
            all.backups(), Optional.of(spans.getLast().until()), spans, Map.of(), all.notes());
  }

  @Override
  public Optional<String> archiveProblem() {
    return archiveProblem;
  }

  @Override
  public List<Step> holdWrites() {
    return versatile
        ? List.of()
        : List.of(Step.named("hold the writes").action(_ -> engine.acts.add("hold the writes")));
  }

  @Override
  public void take(StepContext step) {
    super.take(step);
    engine.acts.add("back up");
  }

  @Override
  public void fetch(String location, Optional<Instant> until, StepContext step) {
    duringFetch.run();
  }

  @Override
  public void install(StepContext step) {
    changes.add("install");
    engine.holds("data-1", Role.PRIMARY);
  }

  @Override
  public String restoreInto(String location, Optional<Instant> time, Path into, StepContext step) {
    changes.add("into");
    return "restored";
  }

  @Override
  public Optional<Tables> tables() {
    return versatile ? Optional.of(this) : Optional.empty();
  }

  @Override
  public void check(TableRequest request, StepContext step) {}

  @Override
  public String restore(TableRequest request, StepContext step) {
    changes.add("table");
    return "restored";
  }

  @Override
  public Optional<InPlace> inPlace() {
    return versatile ? Optional.of(new Deletion()) : Optional.empty();
  }

  private final class Deletion implements InPlace {
    @Override
    public Optional<String> whyNeeded() {
      return needsDiscard;
    }

    @Override
    public long roomGained() {
      return 1;
    }

    @Override
    public void checkFiles(String location, Optional<Instant> until, StepContext step) {
      if (unreadable) {
        throw new EnvironmentException("a wrong checksum");
      }
    }

    @Override
    public void deleteData(String location, Optional<Instant> until, StepContext step) {
      changes.add("delete");
      engine.data = NodeData.empty("deleted");
    }

    @Override
    public void verifyFiles(StepContext step) {}
  }
}
