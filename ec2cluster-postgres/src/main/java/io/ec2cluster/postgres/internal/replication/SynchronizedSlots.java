package io.ec2cluster.postgres.internal.replication;

import com.google.common.collect.Sets;
import io.ec2cluster.UsageException;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.server.FailoverSlots;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicas that readers of failover slots wait for, from version 17 on (documentation, {@code
 * synchronized_standby_slots}). A reader gets a commit only once all of them have it, so it has
 * nothing that the next primary lacks.
 */
public record SynchronizedSlots(Server server) {
  public static final String SETTING = "synchronized_standby_slots";

  /** Refuses {@code postgres.failover-slots} where it would have no effect. */
  public void require() {
    PostgresSettings settings = server.settings();
    if (!settings.failoverSlots()) {
      return;
    }
    if (!FailoverSlots.existIn(server.layout().version())) {
      throw new UsageException(
          "postgres.failover-slots: found true with Postgres %d, expected version 17 or newer: remove it. Nothing was changed"
              .formatted(server.layout().version()));
    }
    Set<String> doubled =
        new TreeSet<>(
            Sets.intersection(FailoverSlots.SETTINGS.keySet(), settings.settings().keySet()));
    doubled.removeIf(
        name -> Objects.equals(FailoverSlots.SETTINGS.get(name), settings.settings().get(name)));
    if (!doubled.isEmpty()) {
      throw new UsageException(
          "postgres.settings: found %s, which postgres.failover-slots sets: remove that. Nothing was changed"
              .formatted(String.join(", ", doubled)));
    }
  }

  /** Whether the list is ours, by the server's files. */
  public boolean areKept() {
    return areKeptWith(server.config().ownedValues());
  }

  /**
   * Whether the list is ours with these generated settings. Other clusters get none: the first
   * releases of 17 fail parallel queries while the list names a slot that does not exist.
   */
  public boolean areKeptWith(Map<String, String> generated) {
    return FailoverSlots.existIn(server.layout().version())
        && Stream.of(generated, server.config().userValues())
            .anyMatch(
                values ->
                    !DurabilitySettings.isOff(values.getOrDefault(FailoverSlots.SYNC, "off"))
                        || !values.getOrDefault(SETTING, "").isEmpty());
  }

  /** The value of the setting. */
  public static String value(Set<String> instanceIds) {
    return instanceIds.stream().map(SlotName::of).sorted().collect(Collectors.joining(", "));
  }
}
