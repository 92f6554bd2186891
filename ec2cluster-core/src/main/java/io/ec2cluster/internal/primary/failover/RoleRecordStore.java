package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;

/**
 * Reads and changes the role record for failover. Each call makes one attempt and takes at most one
 * second.
 */
public interface RoleRecordStore {
  /** The stored record, which may be out of date; empty if no answer came in time. */
  Optional<RoleRecord> read();

  /**
   * Writes {@code next} if the store still holds {@code seen}.
   *
   * @return what the store holds afterwards; empty if that is unknown, in which case the write may
   *     still arrive
   */
  Optional<RoleRecord> replace(RoleRecord seen, RoleRecord next);

  /**
   * The record that a promotion of this node would write; empty if the rules forbid the promotion.
   */
  Optional<RoleRecord> promotion(RoleRecord found);
}
