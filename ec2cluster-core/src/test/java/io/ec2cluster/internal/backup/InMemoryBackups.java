package io.ec2cluster.internal.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A repository that only knows which backups it has, and restores nothing. */
public final class InMemoryBackups implements Backups {
  public final List<Backup> taken = new ArrayList<>();
  public int listings;
  public int failures;

  private final Time time;

  public InMemoryBackups(Time time) {
    this.time = time;
  }

  @Override
  public Catalog list(String location) {
    listings++;
    return new Catalog(List.copyOf(taken), Optional.empty());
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
    taken.add(new Backup("one", "full", time.now(), time.now(), 1));
  }

  @Override
  public void fetch(String location, Optional<Instant> until, StepContext step) {}

  @Override
  public void install(StepContext step) {}

  @Override
  public void discard() {}

  @Override
  public void verify(StepContext step) {}
}
