package io.ec2cluster.internal.backup;

import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/** A repository that only knows which backups it has, and restores nothing. */
public class InMemoryBackups implements Backups {
  public final List<Backup> taken = new ArrayList<>();
  public int listings;
  public int failures;
  public int discards;
  public final Semaphore trials = new Semaphore(0);
  public volatile boolean endlessTrials;
  final Map<String, String> notes = new HashMap<>();
  final Set<String> damaged = new HashSet<>();
  final List<Request> requests = new ArrayList<>();

  boolean refusesTrials;
  private final Time time;

  public InMemoryBackups(Time time) {
    this.time = time;
  }

  @Override
  public Catalog list(String location) {
    listings++;
    Catalog plain = new Catalog(taken, Optional.empty());
    return new Catalog(taken, plain.logUntil(), plain.spans(), Map.of(), notes);
  }

  @Override
  public boolean keepsNotes() {
    return true;
  }

  @Override
  public void note(String name, String text) {
    notes.put(name, text);
  }

  @Override
  public Path folder() {
    return Path.of("not-made-yet").toAbsolutePath();
  }

  @Override
  public void take(StepContext step) {
    if (failures > 0) {
      failures--;
      throw new EnvironmentException("the repository is out of reach");
    }
    taken.add(new Backup("b" + taken.size(), "full", time.now(), time.now(), 1));
  }

  @Override
  public void take(Request request, StepContext step) {
    requests.add(request);
    take(step);
  }

  @Override
  public void fetch(String location, Optional<Instant> until, StepContext step) {}

  @Override
  public void install(StepContext step) {}

  @Override
  public void discard() {
    discards++;
  }

  @Override
  public void verify(StepContext step) throws InterruptedException {
    if (refusesTrials) {
      throw new RefusedException("a new tablespace");
    }
    trials.release();
    if (endlessTrials) {
      new CountDownLatch(1).await();
    }
    requireWhole();
  }

  private void requireWhole() {
    if (damaged.contains(Iterables.getLast(taken).id())) {
      throw new DamageException("a wrong checksum", damaged);
    }
  }

  @Override
  public Optional<InPlace> inPlace() {
    return refusesTrials ? Optional.of(new Checksums()) : Optional.empty();
  }

  private final class Checksums implements InPlace {
    @Override
    public Optional<String> whyNeeded() {
      return Optional.empty();
    }

    @Override
    public long roomGained() {
      return 0;
    }

    @Override
    public void checkFiles(String location, Optional<Instant> until, StepContext step) {}

    @Override
    public void deleteData(String location, Optional<Instant> until, StepContext step) {}

    @Override
    public void verifyFiles(StepContext step) {
      requireWhole();
    }
  }
}
