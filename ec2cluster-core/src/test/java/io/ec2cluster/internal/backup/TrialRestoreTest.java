package io.ec2cluster.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.spi.Backups.Request;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the notes in a repository mean for the schedule, the next backup and {@code status}. */
class TrialRestoreTest {
  private final FakeOperationContext context;
  private final InMemoryBackups backups;
  private final BackupRepository repository;
  private final TrialRestore trial;

  TrialRestoreTest(@TempDir Path folder) {
    BackupSettings settings =
        new BackupSettings(
            Optional.of("/backups"),
            Optional.empty(),
            Duration.ofDays(1),
            Duration.ofDays(7),
            Map.of(),
            Map.of(),
            Optional.of("3:30"),
            Optional.of(Duration.ofDays(7)));
    context =
        FakeOperationContext.builder()
            .settings(
                SettingsCopies.with(
                    ClusterSettings.of(
                        "maindb",
                        ClusterSettings.CloudKind.LOCAL,
                        Optional.of(folder),
                        ClusterSettings.Dns.of("Z1", "primary.example.com", Optional.empty())),
                    "backup",
                    settings))
            .metadata(Map.of("instance-id", "i-1"))
            .stateDirectory(folder)
            .build();
    backups = new InMemoryBackups(context.time());
    repository = new BackupRepository(context, backups, "/backups");
    trial = new TrialRestore(repository);
  }

  @Test
  void afterDamageTheNextBackupIsFullAndTheSoundOneStays() throws InterruptedException {
    backUp(false);
    assertThat(verify().outcome()).isEqualTo(Outcome.DONE);
    backUp(false);
    backups.damaged.add("b1");

    assertThat(verify().outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);

    assertThat(faults()).anyMatch(fault -> fault.contains("backup b1 is damaged"));
    backUp(false);
    assertThat(backups.requests)
        .last()
        .isEqualTo(new Request(true, Set.of(), Optional.of(backups.taken.get(0).started())));
    assertThat(faults()).singleElement().asString().contains("a wrong checksum");

    verify();
    backUp(false);
    assertThat(backups.requests).last().isEqualTo(new Request(false, Set.of(), Optional.empty()));
    assertThat(faults()).isEmpty();
  }

  @Test
  void aTrialIsDueEachWeekAndAFaultADayLater() throws InterruptedException {
    backUp(false);
    verify();
    Instant verified = repository.list().verification().succeeded().orElseThrow();
    assertThat(trial.due(repository.list())).contains(verified.plus(Duration.ofDays(7)));

    context.time().sleep(Duration.ofDays(7).plusHours(23));
    assertThat(faults()).isEmpty();
    context.time().sleep(Duration.ofHours(2));
    assertThat(faults()).singleElement().asString().contains("no trial restore has worked since");
  }

  @Test
  void rightChecksumsAreAWarningUntilARestoreHasWorked() throws InterruptedException {
    backUp(false);
    backups.refusesTrials = true;

    verify();

    BackupHealth health = BackupHealth.of(repository, Optional.empty(), false);
    assertThat(health.verified()).isEmpty();
    assertThat(health.findings()).singleElement().asString().contains("restore-limited");
    assertThat(trial.due(repository.list()).orElseThrow())
        .isAfter(context.time().now().plus(Duration.ofDays(6)));

    backups.refusesTrials = false;
    verify();
    assertThat(BackupHealth.of(repository, Optional.empty(), false).findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 1"})
  void rightChecksumsEndOnlyAFailureOfChecksums(boolean ofChecksums, int faults)
      throws InterruptedException {
    backUp(false);
    backups.damaged.add("b0");
    backups.refusesTrials = ofChecksums;
    assertThat(verify().outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);

    backUp(false);
    backups.refusesTrials = true;
    verify();

    assertThat(faults()).hasSize(faults);
  }

  @Test
  void aKeptBackupIsFullAndNamedToEveryLaterOne() throws InterruptedException {
    backUp(true);
    backUp(false);
    repository.release(repository.list(), "b0");
    backUp(false);

    assertThat(backups.requests)
        .extracting(request -> request.full() + " " + request.kept())
        .containsExactly("true []", "false [b0]", "false []");
  }

  @Test
  void anotherWriterIsRefusedUntilThisClusterClaimsTheRepository() throws InterruptedException {
    backUp(false);
    backups.notes.put(Inventory.WRITER, "primary.example.com in Z2\n");

    assertThatThrownBy(() -> backUp(false))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("Z2");
    assertThat(backups.taken).hasSize(1);
    assertThat(faults()).singleElement().asString().contains("backup claim");

    repository.claim();
    backUp(false);
    assertThat(faults()).isEmpty();
  }

  @Test
  void theScheduleWantsABackupAtItsTimeOfDay() throws InterruptedException {
    for (int hours = 0; hours < 48; hours += 5) {
      context.time().sleep(Duration.ofHours(5));
      Instant now = context.time().now();
      assertThat(new BackupSchedule(repository.context()).scheduled())
          .isBetween(now.minus(Duration.ofDays(1)), now)
          .asString()
          .endsWith("T03:30:00Z");
    }
  }

  private void backUp(boolean keep) throws InterruptedException {
    context.time().sleep(Duration.ofHours(1));
    repository.take(keep, Optional.empty(), Optional.empty(), context.progress());
  }

  private Report verify() throws InterruptedException {
    return context.run(Plan.builder().step(trial.byHand()).build());
  }

  private List<String> faults() {
    return BackupHealth.of(repository, Optional.empty(), false).found().orElseThrow().faults();
  }
}
