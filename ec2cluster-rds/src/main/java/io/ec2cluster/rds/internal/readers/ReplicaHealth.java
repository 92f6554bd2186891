package io.ec2cluster.rds.internal.readers;

import io.ec2cluster.rds.internal.api.DbInstance;
import java.util.Set;

/**
 * A snapshot of how well the replicas can serve readers.
 *
 * @param lags how far they are behind
 * @param serving those that have readers, which is the best evidence while a lag is not known
 */
public record ReplicaHealth(ReplicaLags lags, Set<String> serving) {

  /** From best to worst. */
  public enum Grade {
    SOUND,
    UNKNOWN,
    LAGGING,
    BROKEN
  }

  public ReplicaHealth {
    serving = Set.copyOf(serving);
  }

  /** A replica that RDS is working on counts as sound, because commands wait for it. */
  public Grade grade(DbInstance replica) {
    String id = replica.id();
    if (isBroken(replica)) {
      return Grade.BROKEN;
    }
    if (!replica.isAvailable() || lags.isFit(id, serving, Set.of())) {
      return Grade.SOUND;
    }
    if (lags.isStopped(id)) {
      return Grade.BROKEN;
    }
    return lags.isBehind(id) ? Grade.LAGGING : Grade.UNKNOWN;
  }

  /** Says what is wrong with a replica that is not sound. */
  public String describe(DbInstance replica) {
    return isBroken(replica)
        ? replica.id() + " is " + replica.description()
        : lags.describe(replica.id());
  }

  private static boolean isBroken(DbInstance replica) {
    return replica.isInTrouble() || replica.ended().isPresent();
  }
}
