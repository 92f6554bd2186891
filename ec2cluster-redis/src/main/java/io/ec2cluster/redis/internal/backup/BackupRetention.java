package io.ec2cluster.redis.internal.backup;

import com.google.common.collect.Comparators;
import io.ec2cluster.internal.os.snapshots.SnapshotStore;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Backups.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Decides which snapshots are deleted: those that neither {@code keep} nor the request needs. */
record BackupRetention(Duration keep, Request request) {
  List<String> expired(List<Backup> newestFirst, Instant now) {
    Instant since = Comparators.min(now.minus(keep), request.since().orElse(now));
    return SnapshotStore.expired(newestFirst, Backup::finished, 1, since).stream()
        .map(Backup::id)
        .filter(old -> !request.kept().contains(old))
        .toList();
  }
}
