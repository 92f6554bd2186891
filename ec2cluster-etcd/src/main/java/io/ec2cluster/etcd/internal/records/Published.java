package io.ec2cluster.etcd.internal.records;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.List;

/**
 * A formed cluster as a quorum has confirmed it, for its records.
 *
 * @param clusterId etcd's id of it
 * @param index the raft index up to which the members are known
 * @param members its members
 */
public record Published(EtcdId clusterId, long index, List<ClusterMember> members) {
  /** Copies the list. */
  public Published {
    members = List.copyOf(members);
  }
}
