package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.cluster.ClusterView;

/**
 * Decides when a learner gets its vote. Pure.
 *
 * @param largestLag how many entries a learner may be behind when it gets its vote. etcd's own rule
 *     is nine tenths of the leader's index, which is no real limit at a large index
 */
public record LearnerPromotion(long largestLag) {
  public static final long LARGEST_LAG = 5000;

  boolean isDue(ClusterMember learner, EtcdStatus own, ClusterView cluster) {
    return cluster.leaderIndex() - own.raftIndex() <= largestLag && cluster.canTake(learner);
  }
}
