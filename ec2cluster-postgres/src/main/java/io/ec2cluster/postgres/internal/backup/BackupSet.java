package io.ec2cluster.postgres.internal.backup;

import com.google.common.base.Splitter;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.spi.Backups.Backup;
import java.time.Instant;

/**
 * A backup, and where it lies in the log.
 *
 * @param start where its replay begins
 * @param stop where it is consistent
 * @param hasDamagedPages whether pgBackRest has met wrong checksums in the data that it copied
 */
record BackupSet(Backup backup, int timeline, Lsn start, Lsn stop, boolean hasDamagedPages) {
  /** From an entry of {@code pgbackrest info}. */
  static BackupSet of(JsonTree entry) {
    // The end is reported in whole seconds, so only the next second is sure to follow it.
    return new BackupSet(
        new Backup(
            entry.text("label"),
            entry.text("type"),
            PgBackRestJson.time(entry, "timestamp", "start"),
            PgBackRestJson.time(entry, "timestamp", "stop").plusSeconds(1),
            Long.parseLong(entry.text("info", "size"))),
        ArchivedLog.timeline(entry.text("archive", "stop")),
        Lsn.parse(entry.text("lsn", "start")),
        Lsn.parse(entry.text("lsn", "stop")),
        entry.text("error").equals("true"));
  }

  /** A time up to which it has every commit. Later ones of that second may be in later log. */
  Instant covers() {
    return backup.finished().minusSeconds(1);
  }

  String id() {
    return backup.id();
  }

  /** The id of the full backup that it builds on, or is. A label begins with it. */
  String full() {
    return Splitter.on('_').splitToList(id()).get(0);
  }

  boolean isFull() {
    return id().equals(full());
  }

  /** Whether a recovery from it can follow a timeline. */
  boolean leadsTo(TimelineHistory history) {
    return timeline == history.timeline()
        || history.endOf(timeline).filter(fork -> !stop.isAfter(fork)).isPresent();
  }
}
