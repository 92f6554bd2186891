package io.ec2cluster.internal.agent.pool;

import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Decides which members of the pool have not streamed for too long. For use by one thread. */
final class AbsentMemberEviction {
  static final Duration LIMIT = Duration.ofSeconds(30);

  /** A question costs a login, so a member is asked only after this time without a sign of life. */
  private static final Duration DOUBT = Duration.ofSeconds(15);

  private final Map<Member, Watched> watched = new HashMap<>();

  private static final class Watched {
    long lastSign;
    long lag = Long.MAX_VALUE;

    /**
     * Whether the primary has listed the member. A healthy replica may never be listed: it may read
     * an archive, or follow another replica.
     */
    boolean wasListed;

    /** Whether the member was removed. If it rejoins without a sign of life, it is left alone. */
    boolean removed;

    Watched(long now) {
      lastSign = now;
    }

    void markAlive(long now) {
      lastSign = now;
      removed = false;
    }

    /**
     * Counts a follower as alive if it has caught up or is catching up. Being listed is not enough,
     * because the connection of a dead machine stays listed for a minute.
     */
    void see(Follower follower, long now) {
      long before = lag;
      lag = follower.lagBytes().orElse(0);
      if (lag == 0 || lag < before) {
        wasListed = true;
        markAlive(now);
      }
    }
  }

  /**
   * Takes one observation, and returns the members that should leave the pool.
   *
   * @param followers what the running primary lists; none if that is not sampled
   * @param ask whether a member answers
   */
  List<Member> overdue(
      List<Member> pool,
      List<Follower> followers,
      Function<Member, Standing.Answer> ask,
      long now) {
    watched
        .entrySet()
        .removeIf(entry -> !entry.getValue().removed && !pool.contains(entry.getKey()));
    List<Member> overdue = new ArrayList<>();
    for (Member member : pool) {
      Watched state = watched.computeIfAbsent(member, any -> new Watched(now));
      List<Follower> listed =
          followers.stream().filter(follower -> isConnectionOf(member, follower)).toList();
      listed.stream()
          .min(Comparator.comparingLong(follower -> follower.lagBytes().orElse(0)))
          .ifPresent(follower -> state.see(follower, now));
      boolean disconnected = state.wasListed && listed.isEmpty();
      if (!disconnected
          && now - state.lastSign >= DOUBT.toNanos()
          && ask.apply(member) != Standing.Answer.NO) {
        state.markAlive(now);
      }
      if (!state.removed && now - state.lastSign >= LIMIT.toNanos()) {
        overdue.add(member);
      }
    }
    return overdue;
  }

  private static boolean isConnectionOf(Member member, Follower follower) {
    return follower.connected()
        && List.of(member.instanceId(), member.host() + ":" + member.port())
            .contains(follower.instanceId());
  }

  /** The member is not returned again before it has given a sign of life. */
  void markRemoved(Member member) {
    Watched state = Objects.requireNonNull(watched.get(member));
    state.removed = true;
    state.wasListed = false;
  }

  /** The time until now counts against nobody, because the primary was not seen to serve. */
  void excuse(long now) {
    watched.values().forEach(state -> state.lastSign = now);
  }
}
