package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The part that one node takes in automatic failover, as primary or replica. For use by one thread.
 */
public final class FailoverNode {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SHORT_PAUSE = Duration.ofMillis(100);

  private final MachineClock clock;
  private final PrimaryState state;
  private final PrimaryProtocol primary;
  private final ReplicaProtocol replica;

  /** A node whose agent has just started. */
  public FailoverNode(FailoverContext context, PrimaryState state) {
    this.clock = context.clock();
    this.state = state;
    this.primary = new PrimaryProtocol(context, state);
    this.replica = new ReplicaProtocol(context, state, primary);
  }

  /** Runs one round. Returns the pause before the next one. */
  public Duration round() {
    long begun = clock.nanos();
    // After a restart of the agent the write lease may still last, but only the record shows who
    // has the role.
    if (!state.hasRecord() || !state.writes().lasts(begun)) {
      return replica.round() && state.writes().lasts(clock.nanos())
          ? SHORT_PAUSE
          : replica.interval();
    }
    replica.onNamedByRecord();
    return interval(begun, primary.round());
  }

  private Duration interval(long begun, boolean goesOn) {
    Duration beats = state.heartbeat().map(Heartbeat::interval).orElse(POLL_INTERVAL);
    if (!goesOn) {
      replica.suspend(state.heartbeat().map(Heartbeat::ttl).orElse(POLL_INTERVAL).multipliedBy(2));
    }
    Duration left = beats.minusNanos(clock.nanos() - begun);
    return left.compareTo(SHORT_PAUSE) < 0 ? SHORT_PAUSE : left;
  }

  /**
   * Answers the primary's request not to take over for {@code failover-after}. Returns whether this
   * node promises it.
   */
  public boolean promise(Duration ttl) {
    return replica.promise(ttl);
  }

  /** Gives the primary a {@link Waiver} if possible, and returns whether it is given. */
  public boolean waive(Waiver waiver) {
    return replica.waive(waiver);
  }

  /** Whether this node agrees that another candidate takes this heartbeat lease. */
  public boolean approvesTakeover(Heartbeat heartbeat) {
    return replica.approvesTakeover(heartbeat);
  }

  /**
   * In place of a round: takes a role that is offered to this node, which has reached the final
   * position.
   *
   * @return whether this node has the role now
   */
  public boolean takeOffer(RoleRecord offered) {
    return replica.takeOffer(offered);
  }

  /**
   * In place of a round: takes back the offer with this nonce, so that failover stays armed.
   *
   * @return whether this node has the role again
   */
  public boolean takeBack(String nonce) {
    return replica.takeBack(nonce);
  }

  /** Called when this node has offered its role, or has given an offered one back. */
  public void onRoleGivenUp() {
    state.onRoleLost();
  }

  /** Withdraws the candidates when the agent exits, so that nobody replaces a running server. */
  public boolean onAgentExit() {
    return role().isEmpty() || primary.onAgentExit();
  }

  /** Gives the role up after the engine was stopped in order, so that a candidate need not wait. */
  public void resign() {
    role().ifPresent(any -> primary.resign());
  }

  /**
   * In place of a round while this node's engine is down, with the heartbeat lease as just read.
   */
  public void onEngineDown(Heartbeat stored) {
    primary.releaseWaivers(stored);
  }

  /** The nodes that may take over from this one; empty unless it has the role. */
  public Set<String> candidates() {
    return role().isPresent() ? state.named() : Set.of();
  }

  /** The role record as this node last wrote or read it, while it has the role. */
  public Optional<RoleRecord> role() {
    return state.hasRecord() && state.writes().lasts(clock.nanos())
        ? Optional.of(state.record())
        : Optional.empty();
  }

  /**
   * Called with a reading of the role record that began after this node's last write, because an
   * operation by hand may have rewritten it.
   */
  public void onRecord(RoleRecord read) {
    Optional<RoleRecord> own = role();
    if (own.isPresent()
        && !(read.isStoredAs(own) && own.get().token().equals(read.token()))
        && read.entitles(state.record().owner().instanceId())) {
      state.onRecord(read);
      if (state.heartbeat().isPresent() && !read.token().equals(state.token())) {
        state.beginDisarming();
      }
    }
  }

  /** Called when an operator has given this node the role. */
  public void onPromoted() {
    replica.onNamedByRecord();
  }
}
