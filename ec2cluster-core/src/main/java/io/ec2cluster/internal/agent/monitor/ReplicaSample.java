package io.ec2cluster.internal.agent.monitor;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Position;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The replicas as the primary last saw them.
 *
 * @param caughtUp those that are connected, and either lack at most {@code failover-lag} or are
 *     waited for by commits. How much of it they have applied does not count
 * @param slipping those that are beyond {@code failover-lag} only since the sample before. A backup
 *     makes Postgres skip whole log files, which a replica makes up for at once. They remain
 *     candidates, because the minimum position excludes one that does not
 * @param minimumPosition a position that each of them has to have. One that lacks it has fallen
 *     behind since, or has lost data in a restart
 */
public record ReplicaSample(
    Set<String> caughtUp, Set<String> slipping, Optional<Position> minimumPosition) {
  static final ReplicaSample NONE = new ReplicaSample(Set.of(), Set.of(), Optional.empty());

  /**
   * Evaluates the primary's next answers.
   *
   * @param primary its position, read before its followers
   */
  ReplicaSample next(Optional<Position> primary, List<Follower> followers, long mostLag) {
    Predicate<Follower> within =
        follower ->
            follower.synchronous() || follower.missingBytes().orElse(Long.MAX_VALUE) <= mostLag;
    Predicate<Follower> was =
        follower ->
            primary.filter(Position::inBytes).isPresent()
                && caughtUp.contains(follower.instanceId());
    List<Follower> candidates =
        followers.stream().filter(Follower::connected).filter(within.or(was)).toList();
    long lag = candidates.stream().mapToLong(ReplicaSample::lag).max().orElse(mostLag);
    return new ReplicaSample(
        ids(candidates, within),
        ids(candidates, within.negate()),
        primary.map(at -> at.inBytes() ? less(at, Math.min(lag, mostLag)) : counted(at, lag)));
  }

  /** Bytes say nothing about a count of changes, so this is where they last had everything. */
  private Position counted(Position primary, long lag) {
    return lag == 0
        ? primary
        : minimumPosition
            .filter(last -> last.timeline() == primary.timeline() && primary.reaches(last))
            .orElse(Position.counted(primary.timeline(), 0, ""));
  }

  private static Set<String> ids(List<Follower> followers, Predicate<Follower> chosen) {
    return followers.stream()
        .filter(chosen)
        .map(Follower::instanceId)
        .collect(ImmutableSet.toImmutableSet());
  }

  /** The same replicas, of which nothing new is known, after the primary has gone on. */
  ReplicaSample behind(Optional<Position> primary, long mostLag) {
    return new ReplicaSample(
        caughtUp,
        slipping,
        primary
            .map(at -> at.inBytes() ? less(at, mostLag) : at)
            .map(least -> Comparators.max(least, minimumPosition.orElse(least)))
            .or(() -> minimumPosition));
  }

  private static long lag(Follower follower) {
    return follower.lagBytes().orElse(Long.MAX_VALUE);
  }

  private static Position less(Position position, long bytes) {
    return new Position(position.timeline(), Math.max(0, position.offset() - bytes), "");
  }
}
