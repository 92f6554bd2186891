package io.ec2cluster.postgres.internal.server;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.ec2cluster.UsageException;
import io.ec2cluster.postgres.PostgresSettings;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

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

  /** Refuses {@code postgres.failover-slots} where it would have no effect. */
  public static void require(Server server) {
    PostgresSettings settings = server.settings();
    if (!settings.failoverSlots()) {
      return;
    }
    if (!existIn(server.layout().version())) {
      throw new UsageException(
          "postgres.failover-slots: found true with Postgres %d, expected version 17 or newer: remove it. Nothing was changed"
              .formatted(server.layout().version()));
    }
    Set<String> doubled =
        new TreeSet<>(Sets.intersection(SETTINGS.keySet(), settings.settings().keySet()));
    doubled.removeIf(name -> Objects.equals(SETTINGS.get(name), settings.settings().get(name)));
    if (!doubled.isEmpty()) {
      throw new UsageException(
          "postgres.settings: found %s, which postgres.failover-slots sets: remove that. Nothing was changed"
              .formatted(String.join(", ", doubled)));
    }
  }
}
