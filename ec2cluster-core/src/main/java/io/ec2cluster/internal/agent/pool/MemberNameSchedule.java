package io.ec2cluster.internal.agent.pool;

import io.ec2cluster.spi.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when the members' names are compared with the zone, and how long an absent member keeps
 * its name. For use by one thread.
 */
final class MemberNameSchedule {
  /** Enough for a former primary to return as a replica, and for most reboots. */
  static final Duration GRACE = Duration.ofMinutes(1);

  static final Duration RETRY = Duration.ofSeconds(30);

  /** Finds what somebody else has changed. */
  static final Duration RECHECK = Duration.ofMinutes(10);

  /**
   * What the primary knows of the members.
   *
   * @param living those that answer, the primary first
   * @param enrolled the ids of those that are in the pool or connected, whether they answer or not
   * @param forwardsTo the primary name of the cluster to which the clients have moved
   */
  record Roster(List<Member> living, Set<String> enrolled, Optional<String> forwardsTo) {}

  private final Map<String, Long> absentSince = new HashMap<>();
  private Optional<Roster> tried = Optional.empty();
  private long due;

  /** Whether an attempt is due. If so, it counts as failed until it has {@link #succeeded}. */
  boolean begin(Roster roster, long now) {
    if (tried.equals(Optional.of(roster)) && now - due < 0) {
      return false;
    }
    tried = Optional.of(roster);
    due = now + RETRY.toNanos();
    roster.living().forEach(member -> absentSince.remove(member.instanceId()));
    return true;
  }

  /** Whether the holder of a name keeps it. Its absence counts from the first such question. */
  boolean isExpected(String id, long now) {
    Roster roster = tried.orElseThrow();
    return roster.living().stream().anyMatch(member -> member.instanceId().equals(id))
        || now - absentSince.computeIfAbsent(id, any -> now) < GRACE.toNanos()
        || roster.enrolled().contains(id);
  }

  void succeeded(long now) {
    Set<String> enrolled = tried.orElseThrow().enrolled();
    absentSince
        .entrySet()
        .removeIf(
            one -> now - one.getValue() >= GRACE.toNanos() && !enrolled.contains(one.getKey()));
    due =
        now
            + absentSince.values().stream()
                .mapToLong(since -> since + GRACE.toNanos() - now)
                .filter(left -> left > 0)
                .min()
                .orElse(RECHECK.toNanos());
  }

  /** A later term as the primary gives everybody the whole grace again. */
  void reset() {
    tried = Optional.empty();
    absentSince.clear();
  }
}
