package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;

/** This node's engine in the role of the primary. */
public interface PrimaryEngine {
  /** Why the engine cannot do its work although the agent can; empty if it can. */
  Optional<TakeoverCause> illness();

  /**
   * Makes the engine run as the primary and returns at once. Does nothing if it already does.
   *
   * @param record the role record, which names this node
   */
  void run(RoleRecord record);

  /** Whether this claim has been published. The protocol's own record shows that only later. */
  boolean isPublished(RoleRecord claim);

  /**
   * Waits until the engine has stopped, and returns whether that is proven. The caller ends the
   * write lease first, which makes the engine stop.
   */
  boolean stopped(TakeoverCause cause);
}
