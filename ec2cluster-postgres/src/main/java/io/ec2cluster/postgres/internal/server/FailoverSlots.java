package io.ec2cluster.postgres.internal.server;

import com.google.common.collect.ImmutableMap;

/** What logical slots need to survive a promotion ("Replication Slot Synchronization"). */
public final class FailoverSlots {
  public static final String SYNC = "sync_replication_slots";

  /** The settings of every member. */
  public static final ImmutableMap<String, String> SETTINGS =
      ImmutableMap.of("hot_standby_feedback", "on", SYNC, "on", "wal_level", "logical");

  private static final int FIRST_VERSION = 17;

  private FailoverSlots() {}

  /** Whether a major version has them. */
  public static boolean existIn(int version) {
    return version >= FIRST_VERSION;
  }
}
