package io.ec2cluster.internal.agent.rules;

import io.ec2cluster.internal.os.threads.Backoff;
import java.time.Duration;

/** What the agent can do, with the first and the longest pause before it tries the same again. */
public enum NodeAction {
  WAIT(0, 0),
  /** Interrupts the action that runs. */
  CANCEL(0, 0),
  /** Lets the watchdog kill the server. This waits for no lock and no other action. */
  FENCE(2, 2),
  /** Stops a primary whose role has moved on. */
  DEMOTE(5, 60),
  /** Promotes the server after a takeover. */
  PROMOTE(0.1, 2),
  /** Accepts the invitation of a handover, or takes the offered role. */
  TAKE_OFFER(5, 60),
  /** Ends an invitation whose command is gone. */
  WITHDRAW(5, 60),
  /** Removes the token from the role record, because failover is no longer automatic. */
  DISARM(1, 30),
  /** Changes the replicas that commits wait for. */
  SYNCHRONISE(0, 0),
  /** Goes on with a promotion that a reboot or a crash has cut off. */
  RESUME(10, 60),
  /** Brings a former primary back as a replica, with its own data. */
  REJOIN(5, 300),
  /** Like {@link #REJOIN}, with a fresh copy if need be. */
  COPY(5, 300),
  /** Offers the role of a primary that must not start to a replica that has more data. */
  OFFER(5, 60),
  /** Starts a server that has crashed or was fenced. */
  START(2, 120),
  /** Lets a replica follow the published primary. */
  FOLLOW(5, 60),
  /** Lets a replica follow a node that is promoted, and not published yet. */
  FOLLOW_SUCCESSOR(1, 5),
  /** Gives a replica a fresh copy if it is proven that it can never catch up. */
  REPAIR(10, 120),
  /** Brings back a server whose restart or handover was cut off. */
  BRING_BACK(5, 60),
  /** Hands the role over, as a request asks. */
  HAND_OVER(0.1, 30),
  /** Checks or restarts the server, as a request asks. */
  RESTART(0.1, 30),
  /** Notes the epoch that the server follows. */
  REMEMBER(5, 300),
  /** Deletes the notes about a server that is back. */
  FORGET(5, 300),
  /** Adds this node's takeover to the list of takeovers. */
  RECORD_TAKEOVER(5, 300),
  RUN_TASK(0.1, 30);

  private static final double MILLIS = 1000;

  private final long firstMillis;
  private final long longestMillis;

  NodeAction(double firstSeconds, double longestSeconds) {
    this.firstMillis = Math.round(firstSeconds * MILLIS);
    this.longestMillis = Math.round(longestSeconds * MILLIS);
  }

  /** How an action has ended. */
  public enum Result {
    DONE,
    /** A safety rule has refused it. */
    REFUSED,
    FAILED,
    /** It was not tried, because a command works on the node, or it was cancelled. */
    POSTPONED
  }

  /** The pause after so many attempts, which doubles with each. */
  Duration interval(int attempts) {
    return Backoff.delay(
        Duration.ofMillis(firstMillis), Duration.ofMillis(longestMillis), attempts);
  }

  /** The action whose attempts this one counts as. */
  NodeAction countsAs() {
    return this == COPY ? REJOIN : this;
  }

  /**
   * Whether only later samples show that the action has helped. A server may crash again and again,
   * for example, so its pauses grow even if each start succeeds.
   */
  boolean isTreatment() {
    return this == START || this == OFFER || this == RESUME || this == FOLLOW || this == REPAIR;
  }

  /** Whether samples of the server that began before the action's end are out of date. */
  public boolean outdatesSamples() {
    return this != SYNCHRONISE && this != RECORD_TAKEOVER && this != BRING_BACK && this != RUN_TASK;
  }

  /**
   * Whether the action serves the present primary, so that a change of the primary makes it
   * pointless.
   */
  boolean isMaintenance() {
    return this == REJOIN
        || this == COPY
        || this == FOLLOW
        || this == FOLLOW_SUCCESSOR
        || this == REPAIR
        || this == RESTART
        || this == RUN_TASK;
  }
}
