package io.ec2cluster.internal.store;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.store.record.RoleView;
import java.util.List;

/**
 * Holds a cluster's role record, primary name and replica pool: {@link ZoneStore} in Route 53, or
 * {@code TableStore} in DynamoDB. A reading that fails throws an {@link
 * io.ec2cluster.EnvironmentException}, and never counts as empty.
 */
public interface ClusterStore {
  /** The role record and the primary name, in one request. */
  RoleView read();

  /** The record sets at the replica name; none if the cluster has no such name. */
  List<RecordSet> pool();

  /**
   * Makes the whole change, or none of it.
   *
   * @throws io.ec2cluster.dns.ChangeConflictException if what it replaces has changed
   * @throws io.ec2cluster.EnvironmentException if it was refused for another reason, or it is
   *     unknown whether it was made
   */
  void apply(ClusterChange change);
}
