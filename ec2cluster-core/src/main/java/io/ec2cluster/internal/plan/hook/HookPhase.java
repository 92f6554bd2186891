package io.ec2cluster.internal.plan.hook;

import io.ec2cluster.internal.os.text.KebabCase;

/** The phases of an operation. Each has a hook before and one after it. */
public enum HookPhase {
  /** Preparing the data and the settings for a role. */
  PREPARE,
  /** Starting the engine. */
  START,
  /** Pointing the primary name at this node. */
  PUBLISH,
  /** Promoting a replica to primary. */
  PROMOTE,
  /** Turning a primary into a replica. */
  DEMOTE,
  /** Adding a replica to the pool. */
  JOIN_POOL,
  /** Removing a replica from the pool. */
  LEAVE_POOL;

  /** The name used in the configuration, such as {@code join-pool}. */
  public String label() {
    return KebabCase.ofConstant(this);
  }
}
