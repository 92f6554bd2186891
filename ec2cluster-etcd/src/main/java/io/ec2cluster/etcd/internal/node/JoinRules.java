package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.group.GroupMember;
import java.util.List;
import java.util.Optional;

/**
 * The next step of a node on its way into the cluster, while it holds the lease. Pure. A dead entry
 * of the node is removed first, because etcd would not add the node beside it: before 3.5.30 it
 * requires that every voter is connected, and no version takes a peer URL twice.
 */
final class JoinRules {
  private JoinRules() {}

  /** The next step. */
  sealed interface Act {
    /** Wait. */
    record Wait(String reason) implements Act {}

    /** Wait for another node's learner, because etcd takes only one. */
    record Queue(ClusterMember learner) implements Act {}

    /** Remove an old entry of this node. */
    record Remove(ClusterMember member) implements Act {}

    /** Add this node as a learner. */
    record Add() implements Act {}
  }

  /** Decides by a view that was read while holding the lease. */
  static Act next(GroupMember self, ClusterView cluster) {
    List<ClusterMember> own = cluster.membersOf(self);
    Optional<ClusterMember> live = own.stream().filter(cluster::isLive).findFirst();
    if (live.isPresent()) {
      return new Act.Wait("member " + live.get().id() + " answers under this name or address");
    }
    Optional<ClusterMember> joining =
        cluster.members().stream()
            .filter(member -> member.learner() && !own.contains(member))
            .findFirst();
    if (joining.isPresent()) {
      return new Act.Queue(joining.get());
    }
    if (own.isEmpty()) {
      return new Act.Add();
    }
    ClusterMember dead = own.get(0);
    return cluster.canSpare(dead)
        ? new Act.Remove(dead)
        : new Act.Wait(
            "the dead entry %s of this node cannot be removed without risk to the quorum"
                .formatted(dead.id()));
  }
}
