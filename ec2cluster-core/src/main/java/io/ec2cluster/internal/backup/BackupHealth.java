package io.ec2cluster.internal.backup;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.Interruptible;
import io.ec2cluster.internal.util.Durations;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How the backups are doing.
 *
 * @param last when the newest backup ended
 * @param interval the time between two backups; empty if backups are off
 * @param archiveFails whether this node is the primary, and its log does not reach the repository
 * @param problems each with what to do
 */
public record BackupHealth(
    Optional<Instant> last,
    Optional<Duration> interval,
    boolean archiveFails,
    List<String> problems) {
  /** How much later than planned a backup may end. */
  private static final Duration LEEWAY = Duration.ofHours(6);

  /** Nothing is known, or backups are off. */
  public static final BackupHealth NONE =
      new BackupHealth(Optional.empty(), Optional.empty(), false, List.of());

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
   * @param known when the newest backup ended, if the repository need not be asked for that
   */
  public static BackupHealth of(
      BackupRepository repository,
      Optional<RoleRecord> record,
      boolean primary,
      Optional<Instant> known) {
    List<String> problems = new ArrayList<>();
    Optional<Instant> last = Optional.empty();
    Optional<String> archive = Optional.empty();
    try {
      if (primary) {
        archive = Interruptible.ask(repository.backups()::archiveProblem);
        archive.ifPresent(problems::add);
        repository
            .failure()
            .find()
            .ifPresent(why -> problems.add("the last backup has failed: " + why.strip()));
      }
      last =
          known.or(
              () ->
                  Interruptible.ask(() -> repository.backups().list(repository.to()))
                      .last()
                      .map(Backup::finished));
      OperationContext context = repository.context();
      Instant overdue =
          context.time().now().minus(context.settings().backup().every()).minus(LEEWAY);
      last.or(() -> record.map(RoleRecord::claimedAt))
          .filter(overdue::isAfter)
          .ifPresent(
              since ->
                  problems.add(
                      "there is no backup since "
                          + since
                          + ": run 'ec2cluster backup now' on the primary, and see that its agent runs"));
    } catch (EnvironmentException | RefusedException | UsageException unknown) {
      problems.add("the state of the backups is not known: " + unknown.getMessage());
    }
    return new BackupHealth(
        last,
        Optional.of(repository.context().settings().backup().every()),
        archive.isPresent(),
        List.copyOf(problems));
  }

  /** The time and age of the newest backup, for people. */
  public static String age(Instant last, Instant now) {
    return "%s, %s ago"
        .formatted(
            last, Durations.round(Comparators.max(Duration.ZERO, Duration.between(last, now))));
  }
}
