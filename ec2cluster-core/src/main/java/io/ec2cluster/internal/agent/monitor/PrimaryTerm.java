package io.ec2cluster.internal.agent.monitor;

import com.google.common.collect.Sets;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What was seen of the server since this node got the role. A probe that ends later changes no
 * other term. Only the sampler's thread writes; any thread may read.
 */
public final class PrimaryTerm {
  private final Member self;
  private final long begun;
  private volatile Optional<ReplicaSample> replicas = Optional.empty();
  private volatile Optional<Position> position = Optional.empty();
  private volatile boolean candidatesAbsent;
  private volatile boolean writesLost;
  private volatile Optional<List<Follower>> followers = Optional.empty();
  private volatile boolean unreported;
  private volatile Optional<Long> unanswered = Optional.empty();
  private final DiskStallDetector disk = new DiskStallDetector();
  private final SilentReplicas silent = new SilentReplicas();
  private volatile boolean damaged;
  private volatile boolean leaving;
  private volatile boolean stopped;
  private boolean alone;
  private Optional<List<String>> noted = Optional.empty();

  PrimaryTerm(Member self, long begun) {
    this.self = self;
    this.begun = begun;
  }

  /** Where the others reach the server. */
  Member self() {
    return self;
  }

  public long begun() {
    return begun;
  }

  /** The replicas; empty until the engine has reported it. */
  public Optional<ReplicaSample> replicas() {
    return replicas;
  }

  /**
   * The replicas that are connected and caught up; empty if the engine has no way to report them.
   */
  public Optional<Set<String>> caughtUp() {
    return unreported
        ? Optional.empty()
        : Optional.of(replicas.orElse(ReplicaSample.NONE).caughtUp());
  }

  /** Those of the fit members that may take over, as far as the server's replicas show it. */
  public Set<String> candidatesAmong(Set<String> fit) {
    ReplicaSample known = replicas.orElse(ReplicaSample.NONE);
    return unreported
        ? fit
        : Sets.intersection(fit, Sets.union(known.caughtUp(), known.slipping()));
  }

  /** How far the server was when it last said so. */
  public Optional<Position> position() {
    return position;
  }

  /**
   * Whether the candidates are named although none is connected, so that the server has more than
   * they.
   */
  public boolean areCandidatesAbsent() {
    return candidatesAbsent && !writesLost;
  }

  /** Whether the server has crashed, and its files may lack confirmed writes. */
  public boolean hasLostWrites() {
    return writesLost;
  }

  void markWritesLost(boolean lost) {
    writesLost = lost;
  }

  /** Called by the failover loop. */
  public void markCandidatesAbsent(boolean absent) {
    candidatesAbsent = absent;
  }

  /** Since when a question to the server has been waiting for its answer. */
  public Optional<Long> unanswered() {
    return unanswered;
  }

  /** What the server has listed when it was last asked; empty if it did not answer. */
  public Optional<List<Follower>> followers() {
    return unreported ? Optional.of(List.of()) : followers;
  }

  void updateFollowers(Optional<List<Follower>> now) {
    followers = now;
  }

  /** Whether the {@link DamageSampler} has found the server damaged several times in a row. */
  public boolean isDamaged() {
    return damaged;
  }

  void markDamaged(boolean now) {
    damaged = now;
  }

  public DiskStallDetector disk() {
    return disk;
  }

  SilentReplicas silent() {
    return silent;
  }

  /** Whether the machine is being shut down, so that a candidate shall take over. */
  public boolean isLeaving() {
    return leaving;
  }

  /** Called before the server is stopped for a shutdown. Any thread may call this. */
  public void leave() {
    leaving = true;
  }

  void markAsked(long now) {
    unanswered = unanswered.or(() -> Optional.of(now));
  }

  void markAnswered() {
    unanswered = Optional.empty();
  }

  void markReported(Standing own) {
    unreported = own.answer() == Standing.Answer.UNTOLD;
    position = own.position().or(this::position);
  }

  /**
   * Stores a sample. One without replicas counts only the second time in a row, because a dying
   * server has no followers either.
   *
   * @param listsSilent whether the server has listed a replica that was left out as silent
   */
  void updateReplicas(ReplicaSample now, boolean listsSilent) {
    if (!now.caughtUp().isEmpty() || ((alone || listsSilent) && !leaving)) {
      replicas = Optional.of(now);
      stopped = false;
    }
    alone = now.caughtUp().isEmpty();
  }

  /** Whether these followers are the ones that were last compared with the state directory. */
  boolean isNoted(List<String> followers) {
    return noted.equals(Optional.of(followers));
  }

  void markNoted(List<String> followers) {
    noted = Optional.of(followers);
  }

  void moveOn(Optional<Position> primary, long mostLag) {
    replicas = replicas.map(known -> known.behind(primary, mostLag));
  }

  /** Somebody has stopped the server, and nobody shall take over because of that. */
  void markStopped() {
    stopped = true;
    alone = false;
    unreported = false;
    replicas = Optional.of(ReplicaSample.NONE);
  }

  /** Whether the server was stopped in order, and has not listed its replicas since. */
  public boolean isStopped() {
    return stopped;
  }
}
