package io.ec2cluster.elb.internal.turn;

import io.ec2cluster.elb.internal.ledger.Ledger;

/** The result of a move. A move that fails ends the course, and the next run begins a new one. */
public sealed interface Answer {
  /** The ledger that was read. */
  record LedgerRead(Ledger ledger) implements Answer {}

  /**
   * The answer of the load balancer.
   *
   * @param began when it was asked, in monotonic nanoseconds
   */
  record HealthRead(FleetView fleet, long began) implements Answer {}

  /**
   * Whether the ledger was written.
   *
   * @param success false if somebody else has written the ledger since it was read
   */
  record Written(boolean success) implements Answer {}

  /**
   * The move is done.
   *
   * @param success false only for a restart that failed
   */
  record Done(boolean success) implements Answer {}

  /**
   * When an answer came.
   *
   * @param nanos by the monotonic clock
   * @param seconds by the wall clock
   */
  record Moment(long nanos, long seconds) {}
}
