package io.ec2cluster.simulation;

/** What goes wrong with a request. */
enum Fault {
  NONE,
  /** Throttled, refused, timed out: an error, and nothing was done. */
  FAILED,
  /** Applied, and the answer was lost. */
  LOST_ANSWER,
  /** Applied, and the client's own retry met its commit: a conflict. */
  ECHO,
  /** An error now; applied some time later if its conditions hold then. */
  DELAYED
}
