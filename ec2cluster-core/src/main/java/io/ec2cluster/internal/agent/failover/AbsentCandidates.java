package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.agent.monitor.PrimaryTerm;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps failover armed while no replica is connected for a good reason: the replicas are turning to
 * this new primary, or a server was stopped for planned work. The last candidates then stay named
 * with their minimum position, until the primary is more than {@code failover-lag} ahead of that
 * position. For use by one thread.
 */
final class AbsentCandidates {
  private final Samples samples;
  private final ClusterSettings settings;
  private final Time time;
  private final StopNote plannedStop;
  private final SynchronousReplicas commits;
  private final Predicate<Set<String>> restarting;

  private Optional<PrimaryTerm> term = Optional.empty();
  private Set<String> last = Set.of();
  private Optional<Position> minimumPosition = Optional.empty();
  private Deadline excused = Deadline.NONE;

  /**
   * Starts without candidates.
   *
   * @param restarting asks whether one of these nodes has stopped its server for planned work
   */
  AbsentCandidates(
      OperationContext context,
      Samples samples,
      SynchronousReplicas commits,
      Predicate<Set<String>> restarting) {
    this.commits = commits;
    this.samples = samples;
    this.settings = context.settings();
    this.time = context.time();
    this.plannedStop = new StopNote(context);
    this.restarting = restarting;
  }

  /** Called with the candidates that are connected, if there are any. */
  void onPresent(Set<String> candidates, Optional<Position> theirMinimum) {
    term = samples.term();
    last = ImmutableSet.copyOf(candidates);
    minimumPosition = theirMinimum;
    excused = Deadline.NONE;
  }

  /** Called while this node is promoted, with the candidates that still follow its predecessor. */
  void onInherited(Set<String> candidates, Optional<Position> theirMinimum) {
    onPresent(candidates, theirMinimum);
    if (!commits.fallsBack()) {
      excuse();
    }
  }

  /** Whether this node has stopped its own server for planned work, or is about to. */
  boolean isStopPlanned() {
    return plannedStop.exists();
  }

  /**
   * The candidates that stay named while no replica is connected. None stays after a crash of this
   * server, because a restart then loses less than a takeover, unless it has only a snapshot.
   */
  Set<String> kept() {
    boolean stay =
        !last.isEmpty()
            && term.isPresent()
            && term.equals(samples.term())
            && (!samples.lastState().hasFailed() || term.get().hasLostWrites())
            && isWithinLag()
            && isExcused();
    last = stay ? last : Set.of();
    return last;
  }

  /**
   * Whether this server is at most {@code failover-lag} ahead of the minimum position. Offsets go
   * on across a promotion, but an engine may begin at zero when it starts.
   */
  boolean isWithinLag() {
    Optional<Position> position = samples.term().flatMap(PrimaryTerm::position);
    long own = position.map(Position::offset).orElse(0L);
    long theirs = minimumPosition.map(Position::offset).filter(offset -> offset <= own).orElse(0L);
    // A single counted change can have any size.
    boolean inBytes = position.map(Position::inBytes).orElse(true);
    return own - theirs <= (inBytes ? settings.failoverLag().bytes() : 0);
  }

  /**
   * Synchronous commits wait for the candidates that stay named. Unless they are strict, they wait
   * only briefly, and not for a replica that restarts.
   */
  private boolean isExcused() {
    if (isStopPlanned()
        || (!excused.isAhead(time.nanos()) && !commits.fallsBack() && restarting.test(last))) {
      excuse();
    }
    return excused.isAhead(time.nanos()) || (commits.fallsBack() && commits.expectsFollowers());
  }

  private void excuse() {
    excused =
        Deadline.at(time.nanos())
            .plus(
                commits.fallsBack()
                    ? SynchronousReplicas.FOLLOW_TIMEOUT
                    : settings.failoverAfter());
  }
}
