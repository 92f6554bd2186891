package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Cancellation;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.failover.PromotionState.Stage;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.failover.MachineClock;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Repeats the {@code Promotion} for a claim of the failover protocol, until it succeeds or is given
 * up. The actions' thread makes the attempts, and the heartbeats' thread orders and cancels them.
 */
final class TakeoverPromotion {
  /** How long a promotion is tried again before another candidate may take over. */
  private static final Duration RETRIES = Duration.ofSeconds(10);

  private final ManagedEngine engine;
  private final Function<Optional<String>, Report> promotion;
  private final BooleanSupplier hasSuccessor;
  private final MachineClock clock;
  private final WriteLeaseFile writeLease;
  private final AgentLog log;
  private final Cancellation cancellation = new Cancellation();
  private volatile PromotionState state = PromotionState.idle(Optional.empty());

  /**
   * Creates an idle runner.
   *
   * @param promotion makes one attempt. The first gets the claim's nonce, and need not read the
   *     record
   * @param hasSuccessor whether another candidate could take over in this node's place
   */
  TakeoverPromotion(
      ManagedEngine engine,
      Function<Optional<String>, Report> promotion,
      BooleanSupplier hasSuccessor,
      MachineClock clock,
      WriteLeaseFile writeLease,
      AgentLog log) {
    this.engine = engine;
    this.promotion = promotion;
    this.hasSuccessor = hasSuccessor;
    this.clock = clock;
    this.writeLease = writeLease;
    this.log = log;
  }

  /**
   * Orders the promotion if this node's record is not published yet.
   *
   * @param resumed whether the promotion was interrupted, so that the server may have been asked
   *     already
   */
  synchronized void order(RoleRecord record, boolean resumed) {
    if (RolePhase.isClaimed(record) && (isPending() || !state.concerns(record))) {
      Stage least = resumed || !RolePhase.isArmed(record) ? Stage.REQUESTED : Stage.CLAIMED;
      state = state.claimed(record).advanceTo(least, clock.nanos());
    }
  }

  /** Whether this node has claimed the role, and has not finished the promotion. */
  boolean isPending() {
    return state.hasReached(Stage.CLAIMED);
  }

  /**
   * Whether the promotion is pending on the only candidate. Stopping that server would gain
   * nothing.
   */
  boolean isLastResort() {
    return isPending() && !hasSuccessor.getAsBoolean();
  }

  /** The claim, until an attempt has failed or has made the server writable. */
  Optional<RoleRecord> untried() {
    PromotionState now = state;
    return now.claim()
        .filter(any -> now.isDue() && !now.retrying() && !now.hasReached(Stage.WRITABLE));
  }

  boolean isRequested() {
    return state.hasReached(Stage.REQUESTED);
  }

  boolean isAlone() {
    return state.hasReached(Stage.ALONE);
  }

  boolean hasFailed() {
    return state.abandoned();
  }

  boolean isDue() {
    return state.isDue();
  }

  /** Called before each step that promotes the server. Refuses if this node may no longer write. */
  synchronized void request() {
    if (!isPending() || !writeLease.lasts(clock.nanos())) {
      throw new RefusedException("the write lease is over, so another node may be the primary");
    }
    state = state.advanceTo(Stage.REQUESTED, clock.nanos());
  }

  synchronized void markServing() {
    if (isPending()) {
      state = state.advanceTo(Stage.WRITABLE, clock.nanos());
    }
  }

  /** Gives the other candidates up, if the server has been a primary for so long without them. */
  synchronized void goAloneAfter(Duration length) {
    if (state.hasReached(Stage.WRITABLE)
        && !state.writableSince().plus(length).isAhead(clock.nanos())) {
      state = state.advanceTo(Stage.ALONE, clock.nanos());
    }
  }

  /** Makes one attempt, and returns its report; empty if none is due. */
  Optional<Report> attempt() {
    PromotionState before = beginAttempt();
    if (!before.isDue()) {
      return Optional.empty();
    }
    RoleRecord claim = before.claim().orElseThrow();
    String subject =
        RolePhase.isBeingTaken(claim, claim.owner().instanceId())
            ? RoleChange.HANDOVER
            : RoleChange.TAKEOVER;
    Optional<String> nonce =
        before.retriesEnd().set() ? Optional.empty() : Optional.of(claim.nonce());
    Report report = cancellation.run(() -> promotion.apply(nonce));
    if (report.outcome() == Outcome.DONE) {
      end(Optional.of(claim));
      log.clearWarning(subject);
      report.notes().forEach(note -> log.info(subject + ": " + note));
      log.info(subject + ": " + report.conclusion().orElse("done"));
    } else if (report.outcome() == Outcome.INTERRUPTED) {
      log.warn(subject, "cancelled: " + report.message());
    } else {
      markFailure();
      log.warn(subject, "not done, will be retried: " + report.message());
      if (report.outcome() == Outcome.REFUSED) {
        engine.noteObstacle(report, log);
      }
      if (!state.retriesEnd().isAhead(clock.nanos())
          && engine.node().probe().role().equals(Optional.of(Role.REPLICA))) {
        giveUp(claim);
      }
    }
    return Optional.of(report);
  }

  private synchronized void markFailure() {
    state = state.afterFailure();
  }

  private synchronized PromotionState beginAttempt() {
    PromotionState before = state;
    if (before.isDue()) {
      state = before.retryingUntil(Deadline.at(clock.nanos()).plus(RETRIES));
    }
    return before;
  }

  /** Lets the failover protocol resign, unless that would kill the server of the only candidate. */
  synchronized void giveUp(RoleRecord claim) {
    if (isPending() && state.concerns(claim) && (spareUntouchedServer() || !isLastResort())) {
      state = state.abandon();
    }
  }

  /**
   * Lets the server go on as a replica if it was never asked to promote itself, and returns whether
   * that is so. Any other server is killed when its write lease ends.
   */
  synchronized boolean spareUntouchedServer() {
    boolean untouched = state.stage() == Stage.CLAIMED;
    if (untouched) {
      WriteFence.lift(writeLease, WriteFence.Reason.REPLICA);
    }
    return untouched;
  }

  /** Ends the attempt under way, and forgets the order. */
  synchronized void cancel() {
    end(isPending() ? Optional.empty() : state.claim());
  }

  private synchronized void end(Optional<RoleRecord> finished) {
    state = PromotionState.idle(finished);
    cancellation.cancel();
  }
}
