package io.ec2cluster.elb.internal.turn;

/**
 * The phases of a course. Each phase is one move. A phase with "each" is repeated for every load
 * balancer.
 */
enum Phase {
  /** Each: read what the ledger says about an earlier run. */
  RECALL,
  /** Each: put the instance in where an earlier run may have taken it out. */
  PUT_BACK,
  /** Wait until answers show what was put back. */
  SETTLE,
  /** Each: read the ledger. */
  LOOK,
  /** Ask the load balancer, after reading its ledger. */
  JUDGE,
  /** Write the ledger according to the decision. */
  WRITE,
  /** Somebody else has written the ledger: pause, then LOOK again. */
  CONTEND,
  /** Wait for the next poll. */
  IDLE,
  /** Each: read the ledger again, after the last turn was granted. */
  CONFIRM,
  /** Ask the load balancer, after reading its ledger. */
  CONFIRM_JUDGE,
  /** Read the ledger once more, to see who was listed meanwhile. */
  CONFIRM_AGAIN,
  /** The instance is not in service, but the answer may be late: wait for one that cannot be. */
  CONFIRM_PAUSE,
  INTENT,
  DEREGISTER,
  DRAIN,
  RESTART,
  REGISTER,
  /** Wait until answers show what was put in. */
  AWAIT_PAUSE,
  /** Each: ask whether the instance is in service. */
  AWAIT,
  /** Each, from the last to the first: read the ledger to change this instance's entry. */
  CHANGE,
  CHANGE_WRITE,
  CHANGE_CONTEND,
  FORGET,
  STOP
}
