package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;

/** Reads the role record for an engine. */
public final class RoleRecords {
  private RoleRecords() {}

  public static Optional<RoleRecord> find(OperationContext context) {
    return RoleSteps.readRecord(context);
  }

  /** See {@link RolePhase#followsOffer}. */
  public static boolean followsOffer(RoleRecord record) {
    return RolePhase.followsOffer(record);
  }

  /** See {@link RolePhase#isArmed}. */
  public static boolean isArmed(RoleRecord record) {
    return RolePhase.isArmed(record);
  }
}
