package io.ec2cluster.internal.agent.monitor;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the replicas that have stopped confirming the primary's log. A dead machine closes no
 * connection, so the server goes on listing it, and commits go on waiting for it. For use by one
 * thread.
 */
final class SilentReplicas {
  /**
   * With up to a second until the first sample, and a heartbeat and a reload afterwards, commits
   * wait for less than 5 s. A shorter stall leaves failover armed.
   */
  private static final Duration LIMIT = Duration.ofMillis(3500);

  private Map<String, Stall> stalls = Map.of();

  private record Stall(long position, long since) {
    Duration left(long now) {
      return LIMIT.minusNanos(now - since);
    }

    boolean isOverdue(long now) {
      return now - since >= LIMIT.toNanos();
    }
  }

  /**
   * Takes the next sample, and returns who is silent. A replica stays so until it confirms more.
   *
   * @param unconfirmed the replicas that lack some of the log, with how far they have confirmed it
   */
  Set<String> update(Map<String, Long> unconfirmed, long now) {
    stalls =
        ImmutableMap.copyOf(
            Maps.transformEntries(
                unconfirmed,
                (id, position) ->
                    Optional.ofNullable(stalls.get(id))
                        .filter(known -> known.position() == position)
                        .orElse(new Stall(position, now))));
    return Maps.filterValues(stalls, stall -> stall.isOverdue(now)).keySet();
  }

  /** How long it is until a further replica may be found silent. */
  Optional<Duration> untilNext(long now) {
    return stalls.values().stream()
        .filter(stall -> !stall.isOverdue(now))
        .map(stall -> stall.left(now))
        .min(Duration::compareTo);
  }
}
