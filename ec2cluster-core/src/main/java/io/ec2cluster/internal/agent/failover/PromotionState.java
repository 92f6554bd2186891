package io.ec2cluster.internal.agent.failover;

import com.google.common.base.Preconditions;
import com.google.common.collect.Comparators;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;

/**
 * How far the agent has got with the promotion of its server.
 *
 * @param claim the write of the role record that is acted on; while idle, the last one that was
 *     finished
 * @param retriesEnd not set before the first attempt
 * @param retrying whether an attempt has failed
 * @param abandoned whether the role is to be given up
 */
record PromotionState(
    Stage stage,
    Optional<RoleRecord> claim,
    Deadline retriesEnd,
    Deadline writableSince,
    boolean retrying,
    boolean abandoned) {
  /** A promotion only moves forward through these stages, until it ends and is idle again. */
  enum Stage {
    IDLE,
    /** The server is untouched, so the role can simply be given back. */
    CLAIMED,
    /**
     * The server may promote itself at any time, so it must be killed before the role is given up.
     */
    REQUESTED,
    /** The server is seen to be a primary. */
    WRITABLE,
    /**
     * No synchronous replica has followed in time, so commits wait for none, and none may take
     * over.
     */
    ALONE
  }

  static PromotionState idle(Optional<RoleRecord> finished) {
    return new PromotionState(Stage.IDLE, finished, Deadline.NONE, Deadline.NONE, false, false);
  }

  /** A later write of the claim keeps the stage, and revives an abandoned promotion. */
  PromotionState claimed(RoleRecord record) {
    return new PromotionState(
        Comparators.max(stage, Stage.CLAIMED),
        Optional.of(record),
        retriesEnd,
        writableSince,
        retrying,
        false);
  }

  PromotionState advanceTo(Stage next, long now) {
    Preconditions.checkState(hasReached(Stage.CLAIMED), "%s without a claim", next);
    Deadline since = next == Stage.WRITABLE ? Deadline.at(now) : writableSince;
    return hasReached(next)
        ? this
        : new PromotionState(next, claim, retriesEnd, since, retrying, abandoned);
  }

  PromotionState retryingUntil(Deadline end) {
    return retriesEnd.set()
        ? this
        : new PromotionState(stage, claim, end, writableSince, retrying, abandoned);
  }

  PromotionState afterFailure() {
    return new PromotionState(
        stage, claim, retriesEnd, writableSince, hasReached(Stage.CLAIMED), abandoned);
  }

  PromotionState abandon() {
    Preconditions.checkState(hasReached(Stage.CLAIMED), "abandoned without a claim");
    return new PromotionState(stage, claim, retriesEnd, writableSince, retrying, true);
  }

  boolean hasReached(Stage least) {
    return stage.compareTo(least) >= 0;
  }

  boolean concerns(RoleRecord record) {
    return claim.map(RoleRecord::nonce).equals(Optional.of(record.nonce()));
  }

  boolean isDue() {
    return hasReached(Stage.CLAIMED) && !abandoned;
  }
}
