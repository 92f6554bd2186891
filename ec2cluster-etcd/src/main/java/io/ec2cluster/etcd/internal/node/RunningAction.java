package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.group.GroupMember;
import java.util.List;

/** What a node does while its etcd runs. */
sealed interface RunningAction {
  /** Do nothing now. */
  record Keep() implements RunningAction {}

  /** Record that the cluster has formed. */
  record MarkFormed() implements RunningAction {}

  /** Restart etcd so that it listens to clients. */
  record Open() implements RunningAction {}

  /** Write the record of a cluster that is older than its record. */
  record Adopt(EtcdId cluster) implements RunningAction {}

  /** Replace a founding that does not form. */
  record FoundAnew(List<GroupMember> founders) implements RunningAction {
    public FoundAnew {
      founders = List.copyOf(founders);
    }
  }

  /** Stop etcd, because another founding has won. */
  record Stop(String reason) implements RunningAction {}

  /** Give this node its vote. */
  record Promote(EtcdId member) implements RunningAction {}

  /** Remove a member that is gone. */
  record Remove(ClusterMember member) implements RunningAction {}
}
