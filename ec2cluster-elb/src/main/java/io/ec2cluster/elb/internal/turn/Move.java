package io.ec2cluster.elb.internal.turn;

import io.ec2cluster.elb.internal.ledger.Ledger;
import java.time.Duration;

/** What a course wants to be done next. Load balancers are numbered from 0. */
public sealed interface Move {
  /** Read the ledger; answered by {@link Answer.LedgerRead}. */
  record ReadLedger(int at) implements Move {}

  /** Ask the load balancer; answered by {@link Answer.HealthRead}. */
  record ReadHealth(int at) implements Move {}

  /**
   * Write the ledger if it is still the one that was read last; answered by {@link Answer.Written}.
   */
  record Write(int at, Ledger next) implements Move {}

  /** Wait for a random time between the two; answered by {@link Answer.Done}. */
  record Pause(Duration atLeast, Duration atMost) implements Move {}

  /** Write down what has to be put back; answered by {@link Answer.Done}. */
  record SaveIntent() implements Move {}

  /** Take the instance out, which begins its draining; answered by {@link Answer.Done}. */
  record Deregister(int at) implements Move {}

  /** Wait until draining has ended everywhere; answered by {@link Answer.Done}. */
  record Drain() implements Move {}

  /** Restart the service and wait until it is healthy; answered by {@link Answer.Done}. */
  record Restart() implements Move {}

  /** Put the instance in, if it is not; answered by {@link Answer.Done}. */
  record Register(int at) implements Move {}

  /** Remove the record of what has to be put back; answered by {@link Answer.Done}. */
  record DropIntent() implements Move {}

  /** Nothing is left to do. */
  record Stop(Outcome outcome) implements Move {}

  /** The outcome of a course. */
  enum Outcome {
    /** The instance was restarted or put back, and is in service everywhere. */
    BACK,
    /** The restart failed, and the instance is listed as kept out. */
    KEPT_OUT,
    /**
     * There was no turn before the deadline. Nothing was taken out, and the instance waits no
     * longer.
     */
    NO_TURN,
    /** The floor lets nobody leave. Nothing was taken out. */
    REFUSED,
    /**
     * The instance is registered, but was not in service before the deadline. A repair checks
     * again.
     */
    NOT_BACK
  }
}
