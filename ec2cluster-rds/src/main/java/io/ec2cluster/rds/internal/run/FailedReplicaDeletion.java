package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.DbInstance;
import java.time.Duration;

/** Decides which failed replicas {@code rds run} deletes, and after how long. */
final class FailedReplicaDeletion {
  /** How long a person has for looking at a replica that is beyond repair, or for protecting it. */
  static final Duration GRACE = Duration.ofMinutes(30);

  private FailedReplicaDeletion() {}

  static boolean applies(DbInstance replica, Snapshot snapshot, ReplicaConditions conditions) {
    return conditions.of(replica.id()) == ReplicaConditions.Condition.BEYOND_REPAIR
        && replica.isRemovable()
        && snapshot.ownership().isListed(replica.id());
  }
}
