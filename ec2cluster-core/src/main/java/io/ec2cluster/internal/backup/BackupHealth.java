package io.ec2cluster.internal.backup;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Backups.Backup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How the backups are doing.
 *
 * @param settings those of the backups
 * @param found what the repository says; empty if it could not be read
 * @param findings the health checks that have failed
 */
public record BackupHealth(
    BackupSettings settings, Optional<Findings> found, List<HealthFinding> findings) {

  /** How much later than planned a backup may end. */
  private static final Duration LEEWAY = Duration.ofHours(6);

  /** The same for a trial restore. */
  private static final Duration TRIAL_LEEWAY = Duration.ofDays(1);

  /** Nothing is known, or backups are off. */
  public static final BackupHealth NONE =
      new BackupHealth(BackupSettings.off(), Optional.empty(), List.of());

  /**
   * The little that is kept of a look at the repository.
   *
   * @param last when the newest backup ended
   * @param verified when a trial restore last worked
   * @param onlyCompared whether the trials since then have only compared checksums
   * @param trialDue when an agent makes the next one
   * @param restorable whether the latest state can be restored, as far as is known
   * @param faults why the backups cannot be relied on
   * @param notices the gaps that faults have left
   * @param room the bytes that a restore of the newest backup needs
   * @param replaced what to say if a standby cluster has left its mark
   */
  public record Findings(
      Optional<Instant> last,
      Optional<Instant> verified,
      boolean onlyCompared,
      Optional<Instant> trialDue,
      boolean restorable,
      List<String> faults,
      List<String> notices,
      long room,
      Optional<String> replaced) {}

  /**
   * Asks the repository and the engine.
   *
   * @param primary whether the engine runs as the primary here
   */
  public static BackupHealth of(
      BackupRepository repository, Optional<RoleRecord> record, boolean primary) {
    return of(repository, record, primary, Optional.empty());
  }

  /**
   * The same.
   *
   * @param known what the repository says, if it need not be asked
   */
  public static BackupHealth of(
      BackupRepository repository,
      Optional<RoleRecord> record,
      boolean primary,
      Optional<Findings> known) {
    BackupSettings settings = repository.context().settings().backup();
    Instant now = repository.context().time().now();
    List<HealthFinding> failed = new ArrayList<>();
    Optional<Findings> found = Optional.empty();
    try {
      if (primary) {
        failed.addAll(ofPrimary(repository));
      }
      Findings listed =
          known.orElseGet(() -> summary(repository, Interruptible.ask(repository::list)));
      found = Optional.of(listed);
      listed.replaced().map(HealthCheck.CLUSTER_REPLACED::saying).ifPresent(failed::add);
      listed
          .last()
          .or(() -> record.map(RoleRecord::claimedAt))
          .filter(now.minus(settings.every()).minus(LEEWAY)::isAfter)
          .ifPresent(since ->
              failed.add(HealthCheck.BACKUP_OVERDUE.found("there is no backup since " + since)));
      listed.faults().forEach(fault -> failed.add(HealthCheck.BACKUP_UNSOUND.saying(fault)));
      listed.notices().forEach(gap -> failed.add(HealthCheck.BACKUP_GAP.saying(gap)));
      if (listed.onlyCompared()) {
        failed.add(
            HealthCheck.RESTORE_LIMITED.saying(
                "the last trial only compared checksums, so it is not known that the backups restore: run 'ec2cluster backup verify' on a replica, which says what is in the way"));
      }
    } catch (EnvironmentException | RefusedException | UsageException unknown) {
      failed.add(
          HealthCheck.BACKUP_FAILED.saying(
              "the state of the backups is not known: " + unknown.getMessage()));
    }
    return new BackupHealth(settings, found, List.copyOf(failed));
  }

  /** What only the primary knows. The repository is not asked. */
  public static List<HealthFinding> ofPrimary(BackupRepository repository) {
    return Stream.concat(
            Interruptible.ask(repository.backups()::archiveProblem)
                .map(HealthCheck.ARCHIVE_FAILING::saying)
                .stream(),
            repository
                .failure()
                .find()
                .map(why ->
                    HealthCheck.BACKUP_FAILED.saying("the last backup has failed: " + why.strip()))
                .stream())
        .toList();
  }

  private static Findings summary(BackupRepository repository, Inventory inventory) {
    BackupSettings settings = repository.context().settings().backup();
    Instant now = repository.context().time().now();
    RestorableTimes coverage = inventory.coverage();
    Verification verification = inventory.verification();
    Optional<Backup> last = inventory.catalog().last();
    Optional<Instant> trialDue = new TrialRestore(repository).due(inventory);
    List<String> faults = new ArrayList<>();
    repository.otherWriter(inventory).ifPresent(faults::add);

    if (last.isPresent() && !coverage.latest()) {
      faults.add(
          "the latest state cannot be restored, because %s: run 'ec2cluster backup now' on the primary"
              .formatted(coverage.whyNotLatest()));
    }
    last.map(one -> inventory.catalog().flaws().get(one.id()))
        .ifPresent(flaw -> faults.add("the newest backup is not sound: " + flaw));
    if (verification.failure().isPresent()) {
      faults.add(
          "the last trial restore has failed; after a new backup run 'ec2cluster backup verify': "
              + verification.failure().get());
    }
    if (trialDue.isPresent() && verification.failure().isEmpty()) {
      Instant since = verification.lastPassed().orElse(inventory.backups().get(0).finished());
      if (since.plus(settings.verifyEvery().orElseThrow()).plus(TRIAL_LEEWAY).isBefore(now)) {
        faults.add(
            "no trial restore has worked since %s: run 'ec2cluster backup verify' on a replica, and see its agent's log"
                .formatted(since));
      }
    }
    List<String> notices =
        coverage.gaps().stream()
            .filter(gap ->
                gap.until().isPresent() && now.minus(settings.keep()).isBefore(gap.until().get()))
            .map(RestorableTimes.Gap::cause)
            .filter(cause -> !cause.equals(RestorableTimes.NEW_HISTORY))
            .map(
                "some earlier times cannot be restored, because %s: see 'ec2cluster backup list'"
                    ::formatted)
            .toList();
    return new Findings(
        last.map(Backup::finished),
        verification.succeeded(),
        verification.compared().isPresent(),
        trialDue,
        coverage.latest(),
        List.copyOf(faults),
        notices,
        last.map(BackupRepository::roomFor).orElse(0L),
        repository.replaced(inventory));
  }

  /** When the newest backup ended. */
  public Optional<Instant> last() {
    return found.flatMap(Findings::last);
  }

  /** When a trial restore last worked. */
  public Optional<Instant> verified() {
    return found.flatMap(Findings::verified);
  }

  /** The time between two backups; empty if backups are off. */
  public Optional<Duration> interval() {
    return settings.to().map(any -> settings.every());
  }

  /** Whether this node is the primary, and its log does not reach the repository. */
  public boolean archiveFails() {
    return findings.stream().anyMatch(finding -> finding.is(HealthCheck.ARCHIVE_FAILING));
  }

  /** A warning if the newest backup would not fit beside a member's data. */
  public Optional<HealthFinding> roomOn(String instance, long freeBytes) {
    return found
        .map(Findings::room)
        .filter(needed -> needed > freeBytes)
        .map(needed ->
            HealthCheck.RESTORE_LIMITED.saying(
                "on %s there is no room for a restore or a trial restore beside the data (%s free, %s needed): enlarge the disk. Until then Postgres needs 'restore --discard', and its trials only compare checksums"
                    .formatted(instance, Sizes.text(freeBytes), Sizes.text(needed))));
  }

  /** A time and its age, for people. */
  public static String age(Instant last, Instant now) {
    return "%s, %s ago"
        .formatted(
            last, Durations.round(Comparators.max(Duration.ZERO, Duration.between(last, now))));
  }
}
