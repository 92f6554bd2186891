package io.ec2cluster.internal.primary.election;

import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * The published primary, as a replica needs to know it.
 *
 * @param owner the node
 * @param epoch its epoch; 0 if there is only a name and no role record
 * @param dataIdentity the identity of its data, if known
 * @param publishedAt when the name began to point at it, if known
 */
public record Leader(
    Owner owner, long epoch, Optional<String> dataIdentity, Optional<Instant> publishedAt) {
  /** The owner of a role record. */
  public static Leader of(RoleRecord record) {
    return new Leader(record.owner(), record.epoch(), record.dataIdentity(), record.publishedAt());
  }
}
