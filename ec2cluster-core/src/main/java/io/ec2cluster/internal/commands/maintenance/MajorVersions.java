package io.ec2cluster.internal.commands.maintenance;

import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import java.util.Optional;

/**
 * A member's part in a change of the major version. The planner of the engine's own operation
 * implements this.
 */
public interface MajorVersions {
  /** The plan for an order that this operation has given on another node. */
  Plan requested(OperationContext context, String order) throws InterruptedException;

  /**
   * Whether the order comes while the role is released or unpublished. Nobody can take over then,
   * and clients wait for the answer.
   */
  boolean isWithoutPrimary(String order);

  /**
   * The plan for a replica whose data is outdated; empty if a fresh copy is all that it needs. No
   * primary need be published if the record names a major version.
   */
  Optional<Plan> catchUp(OperationContext context, RoleRecord record) throws InterruptedException;

  /** Empty if the engine cannot change its version. */
  static Optional<MajorVersions> of(RoleEngine engine) {
    for (Operation<?> operation : engine.operations()) {
      if (operation instanceof Change<?> change
          && change.planner() instanceof MajorVersions found) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }
}
