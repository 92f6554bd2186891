package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Decides whether the next backup is a full one: once a week, or sooner if backups expire sooner.
 */
final class FullBackupInterval {
  private static final Duration LONGEST = Duration.ofDays(7);

  private FullBackupInterval() {}

  static boolean hasPassed(List<BackupSet> backups, Duration keep, Instant now) {
    Instant recent = now.minus(Comparators.min(LONGEST, keep));
    return backups.stream()
        .noneMatch(set -> set.isFull() && set.backup().started().isAfter(recent));
  }
}
