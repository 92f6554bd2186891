package io.ec2cluster.internal.agent.rules;

/** What the agent can do. */
public enum NodeAction {
  WAIT,
  /** Interrupts the action that runs. */
  CANCEL,
  /** Lets the watchdog kill the server. This waits for no lock and no other action. */
  FENCE,
  /** Stops a primary whose role has moved on. */
  DEMOTE,
  /** Promotes the server after a takeover. */
  PROMOTE,
  /** Accepts the invitation of a handover, or takes the offered role. */
  TAKE_OFFER,
  /** Ends an invitation whose command is gone. */
  WITHDRAW,
  /** Removes the token from the role record, because failover is no longer automatic. */
  DISARM,

  /** Goes on with a promotion that a reboot or a crash has cut off. */
  RESUME,
  /** Brings a former primary back as a replica, with its own data. */
  REJOIN,
  /** Like {@link #REJOIN}, with a fresh copy if need be. */
  COPY,
  /** Offers the role of a primary that must not start to a replica that has more data. */
  OFFER,
  /** Lets the replicas take over from a primary whose starts fail. */
  RESIGN,
  /** Starts a server that has crashed or was fenced. */
  START,
  /** Lets a replica follow the published primary. */
  FOLLOW,
  /** Lets a replica follow a node that is promoted, and not published yet. */
  FOLLOW_SUCCESSOR,
  /** Gives a replica a fresh copy if it is proven that it can never catch up. */
  REPAIR,
  /** Brings back a server whose restart or handover was cut off. */
  BRING_BACK,
  /** Hands the role over, as a request asks. */
  HAND_OVER,
  /** Checks or restarts the server, as a request asks. */
  RESTART,
  /** Notes the epoch that the server follows. */
  REMEMBER,
  /** Deletes the notes about a server that is back. */
  FORGET,
  /** Adds this node's takeover to the list of takeovers. */
  RECORD_TAKEOVER,
  RUN_TASK;

  /** How an action has ended. */
  public enum Result {
    DONE,
    /** A safety rule has refused it. */
    REFUSED,
    FAILED,
    /** It was not tried, because a command works on the node, or it was cancelled. */
    POSTPONED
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
    return this == START
        || this == OFFER
        || this == RESIGN
        || this == RESUME
        || this == FOLLOW
        || this == REPAIR;
  }

  /** Whether samples of the server that began before the action's end are out of date. */
  public boolean outdatesSamples() {
    return this != RECORD_TAKEOVER && this != BRING_BACK && this != RUN_TASK;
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
