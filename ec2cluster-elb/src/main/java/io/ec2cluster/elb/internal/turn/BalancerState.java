package io.ec2cluster.elb.internal.turn;

import io.ec2cluster.elb.internal.ledger.Ledger;
import java.util.Optional;

/**
 * What a course knows about one load balancer.
 *
 * @param held whether this instance is listed as out there
 * @param ledger the ledger as it was last read
 * @param fleet the last answer of the load balancer
 * @param readAt when that answer was requested, in monotonic nanoseconds
 * @param reads how often only the ledger was read since the load balancer was asked
 * @param watch what was seen of the other instances
 * @param conflicts how many writes in a row came too late; counted up to 2
 */
record BalancerState(
    Held held,
    Ledger ledger,
    Optional<FleetView> fleet,
    long readAt,
    int reads,
    QueueWatch watch,
    int conflicts) {
  private static final int MOST = 2;

  static final BalancerState NEW =
      new BalancerState(Held.NO, Ledger.empty(), Optional.empty(), 0, 0, QueueWatch.NOTHING, 0);

  /** How this instance is listed. */
  enum Held {
    NO,
    /** Listed as out by this course. This may be withdrawn until the instance is taken out. */
    TAKEN,
    /**
     * Kept out since before this course. This is never withdrawn, and ends once the instance is
     * back.
     */
    KEPT
  }

  BalancerState with(Held next) {
    return new BalancerState(next, ledger, fleet, readAt, reads, watch, conflicts);
  }

  BalancerState with(Ledger read) {
    return new BalancerState(held, read, fleet, readAt, reads, watch, conflicts);
  }

  BalancerState with(FleetView answered, long began) {
    return new BalancerState(held, ledger, Optional.of(answered), began, reads, watch, conflicts);
  }

  BalancerState with(QueueWatch seen) {
    return new BalancerState(held, ledger, fleet, readAt, reads, seen, conflicts);
  }

  BalancerState afterRead() {
    return new BalancerState(held, ledger, fleet, readAt, reads + 1, watch, conflicts);
  }

  BalancerState asked() {
    return new BalancerState(held, ledger, fleet, readAt, 0, watch, conflicts);
  }

  BalancerState refused() {
    return new BalancerState(
        held, ledger, fleet, readAt, reads, watch, Math.min(conflicts + 1, MOST));
  }

  BalancerState withoutConflicts() {
    return new BalancerState(held, ledger, fleet, readAt, reads, watch, 0);
  }

  boolean inService(String id) {
    return fleet.isPresent() && fleet.get().inService().contains(id);
  }

  /**
   * Whether to ask the load balancer. If the ledger alone says that there is no room, only
   * instances near the head of the queue ask, and only now and then. Otherwise a thousand waiting
   * instances would be throttled.
   */
  boolean isToAsk(CourseTerms terms, int at) {
    if (fleet.isEmpty() || !inService(terms.self(at))) {
      return true;
    }
    int before = ledger.waitingBefore(terms.self(at)).size();
    long best = terms.rules().spareAtBest(ledger, fleet.get().size(ledger));
    return best > before || (best > 0 && reads >= before / 4) || reads >= 3 + before;
  }
}
