package io.ec2cluster.internal.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.agent.TwoNodes;
import io.ec2cluster.internal.backup.InMemoryBackups;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When the primary's agent takes a backup, and how often it lists the repository. */
class BackupLoopTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final TwoNodes nodes;
  private final BackupLoop scheduler;
  private final InMemoryBackups backups;

  BackupLoopTest(@TempDir Path folder) {
    nodes = new TwoNodes(folder, FailoverPolicy.OFF);
    backups = new InMemoryBackups(nodes.time);
    scheduler = nodes.backUpTo(backups);
  }

  @Test
  void aNewPrimaryTakesOneAfterItsClientsHaveReconnected() {
    watch(5, SECOND);
    assertThat(backups.taken).isEmpty();

    watch(1, SECOND);
    assertThat(backups.taken).hasSize(1);
  }

  @Test
  void oneThatFailsIsTriedAgainAfter5AndThen10Seconds() {
    backups.failures = 2;
    watch(6 + 5, SECOND);
    assertThat(backups.failures).isZero();

    watch(9, SECOND);
    assertThat(backups.taken).isEmpty();

    watch(1, SECOND);
    assertThat(backups.taken).hasSize(1);
  }

  @Test
  @Tag("ci")
  void whileNoneIsDueTheRepositoryIsListedEveryFiveMinutes() {
    watch(10, MINUTE);
    backups.listings = 0;

    watch(60, MINUTE);

    assertThat(backups.listings).isEqualTo(12);
  }

  @Test
  @Tag("ci")
  void theNextOneFollowsADayLater() {
    watch(24 * 12 + 4, MINUTE.multipliedBy(5));

    assertThat(backups.taken).hasSize(2);
    assertThat(Duration.between(backups.taken.get(0).started(), backups.taken.get(1).started()))
        .isBetween(Duration.ofDays(1), Duration.ofDays(1).plusMinutes(5));
  }

  @Test
  void anEmptiedRepositoryGetsOneWithinTenMinutes() {
    watch(10, MINUTE);
    backups.taken.clear();

    watch(10, MINUTE);

    assertThat(backups.taken).hasSize(1);
  }

  @Test
  @Tag("ci")
  void aTrialRestoreFollowsAnHourAfterTheFirstBackupAndThenWeekly() throws InterruptedException {
    TrialRestoreScheduler trials = nodes.trials(scheduler);
    watch(10, MINUTE);
    trials.act();
    assertThat(backups.discards).as("what a killed agent has left").isOne();
    assertThat(backups.trials.availablePermits()).isZero();

    for (int hour = 0; hour < 8 * 24; hour++) {
      watch(1, Duration.ofHours(1));
      trials.act();
    }

    assertThat(backups.trials.availablePermits()).isEqualTo(2);
  }

  @Test
  @Timeout(60)
  void aTrialRestoreEndsWhenTheRoleMoves() throws InterruptedException, ExecutionException {
    watch(12, MINUTE.multipliedBy(10));
    backups.endlessTrials = true;
    FutureTask<Boolean> trial =
        new FutureTask<>(() -> {
          nodes.trials(scheduler).act();
          return true;
        });
    new Thread(trial).start();
    backups.trials.acquire();

    nodes.promoteSecond();
    nodes.watchFor30Seconds();

    assertThat(trial.get()).isTrue();
  }

  private void watch(int rounds, Duration each) {
    for (int round = 0; round < rounds; round++) {
      nodes.time.advance(each);
      nodes.watchOnce();
      scheduler.act();
      scheduler.check();
    }
  }
}
