package io.ec2cluster.internal.backup;

import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.OperationContext;
import java.time.Instant;
import java.time.LocalTime;
import java.util.Optional;

/** When the next backup is due. */
public record BackupSchedule(OperationContext context) {
  /**
   * Whether the newest backup is too old or of no use, or was made before the present primary had
   * the role. Log that the primary before had not archived may be lost, and no restore could pass
   * that hole.
   */
  public boolean isDue(Inventory inventory, RoleRecord record) {
    Instant since = record.lastChange().map(RoleChange::at).orElse(record.claimedAt());
    Optional<Instant> last = inventory.catalog().last().map(Backup::started);
    return !inventory.coverage().latest()
        || last.isEmpty()
        || last.get().isBefore(scheduled())
        || last.get().isBefore(since);
  }

  /** The latest time at which the schedule has wanted a backup. */
  public Instant scheduled() {
    BackupSettings settings = context.settings().backup();
    Instant now = context.time().now();
    if (settings.at().isEmpty()) {
      return now.minus(settings.every()).plusNanos(1);
    }
    long sinceFirst = now.getEpochSecond() - LocalTime.parse(settings.at().get()).toSecondOfDay();
    return Instant.ofEpochSecond(now.getEpochSecond() - sinceFirst % settings.every().toSeconds());
  }
}
