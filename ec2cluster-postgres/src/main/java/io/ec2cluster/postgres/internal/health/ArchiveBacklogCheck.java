package io.ec2cluster.postgres.internal.health;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The WAL files that wait for the archiver. An archiver that hangs reports no error, so only these
 * show it.
 */
final class ArchiveBacklogCheck {
  private static final int LONG = 64;
  private static final Duration OVERDUE = Duration.ofMinutes(10);

  /** For archiving what has waited while the server was down. */
  private static final Duration AFTER_START = Duration.ofMinutes(1);

  private ArchiveBacklogCheck() {}

  /**
   * The archiver takes the segments in the order of their names (source, {@code pgarch_readyXlog}).
   */
  static Optional<HealthFinding> check(Path data, Instant started, Instant now) {
    List<Path> waiting = FileAccess.listIfPresent(data.resolve("pg_wal/archive_status"), "*.ready");
    // A file that has just been archived has no time.
    Duration waited =
        waiting.stream()
            .min(Comparator.naturalOrder())
            .map(file -> file.toFile().lastModified())
            .filter(millis -> millis > 0)
            .map(millis -> Duration.between(Instant.ofEpochMilli(millis), now))
            .orElse(Duration.ZERO);
    boolean many = waiting.size() >= LONG;
    boolean stalled =
        waited.compareTo(OVERDUE) > 0 && (many || started.plus(AFTER_START).isBefore(now));
    if (!many && !stalled) {
      return Optional.empty();
    }
    return Optional.of(
        (stalled ? HealthCheck.ARCHIVE_FAILING : HealthCheck.ARCHIVE_BEHIND)
            .found(
                "archiving is %s behind (WAL files waiting: %d), so the newest commits cannot be restored"
                    .formatted(Durations.round(waited.abs()), waiting.size())));
  }
}
