package io.ec2cluster.postgres.internal.backup;

import com.google.common.base.Splitter;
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
  static BackupSet of(PgBackRestJson entry) {
    // The end is reported in whole seconds, so only the next second is sure to follow it.
    return new BackupSet(
        new Backup(
            entry.at("label").text(),
            entry.at("type").text(),
            entry.at("timestamp", "start").time(),
            entry.at("timestamp", "stop").time().plusSeconds(1),
            entry.at("info", "size").number()),
        ArchivedLog.timeline(entry.at("archive", "stop").text()),
        Lsn.parse(entry.at("lsn", "start").text()),
        Lsn.parse(entry.at("lsn", "stop").text()),
        entry.at("error").text().equals("true"));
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
