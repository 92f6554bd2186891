package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the primary's agent takes a backup, and how often it lists the repository. */
class BackupSchedulerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<Backups.Backup> taken = new ArrayList<>();
  private final TwoNodes nodes;
  private final BackupScheduler scheduler;
  private int listings;

  BackupSchedulerTest(@TempDir Path folder) {
    nodes = new TwoNodes(folder, FailoverPolicy.OFF);
    scheduler = nodes.backUpTo(new InMemory(folder));
  }

  @Test
  void aNewPrimaryTakesOneAfterItsClientsHaveReconnected() {
    watch(5, SECOND);
    assertThat(taken).isEmpty();

    watch(1, SECOND);
    assertThat(taken).hasSize(1);
  }

  @Test
  void whileNoneIsDueTheRepositoryIsListedEveryFiveMinutes() {
    watch(10, MINUTE);
    listings = 0;

    watch(60, MINUTE);

    assertThat(listings).isEqualTo(12);
  }

  @Test
  void theNextOneFollowsADayLater() {
    watch(24 * 12 + 4, MINUTE.multipliedBy(5));

    assertThat(taken).hasSize(2);
    assertThat(Duration.between(taken.get(0).started(), taken.get(1).started()))
        .isBetween(Duration.ofDays(1), Duration.ofDays(1).plusMinutes(5));
  }

  @Test
  void anEmptiedRepositoryGetsOneWithinTenMinutes() {
    watch(10, MINUTE);
    taken.clear();

    watch(10, MINUTE);

    assertThat(taken).hasSize(1);
  }

  private void watch(int rounds, Duration each) {
    for (int round = 0; round < rounds; round++) {
      nodes.time.advance(each);
      nodes.watchOnce();
      scheduler.act();
      scheduler.check();
    }
  }

  private final class InMemory implements Backups {
    private final Path folder;

    InMemory(Path folder) {
      this.folder = folder;
    }

    @Override
    public Catalog list(String location) {
      listings++;
      return new Catalog(List.copyOf(taken), Optional.empty());
    }

    @Override
    public Path folder() {
      return folder;
    }

    @Override
    public void take(StepContext step) {
      taken.add(new Backup("one", "full", nodes.time.now(), nodes.time.now(), 1));
    }

    @Override
    public void fetch(String location, Optional<Instant> time, StepContext step) {}

    @Override
    public void install(StepContext step) {}

    @Override
    public void discard() {}

    @Override
    public void verify(StepContext step) {}
  }
}
