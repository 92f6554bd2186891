package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.group.GroupMember;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Decides the next step of a node that should leave its cluster. Pure. */
public final class LeaveRules {
  private LeaveRules() {}

  /** The next step. */
  public sealed interface Act {
    /** The cluster has no entry of this node. */
    record Gone() implements Act {}

    /** The node is the last voter. Without it the cluster and its data would be lost. */
    record Last() implements Act {}

    /** Wait, because too few voters answer. */
    record Wait(String reason) implements Act {}

    /** Remove this entry of the node. */
    record Remove(ClusterMember member) implements Act {}
  }

  /** Decides by a view that a quorum has just confirmed. */
  public static Act next(GroupMember self, ClusterView cluster) {
    List<ClusterMember> own =
        cluster.membersOf(self).stream()
            // Learners and dead entries are not missed. The entry whose vote counts is removed
            // last.
            .sorted(
                Comparator.comparing((ClusterMember member) -> !member.learner())
                    .thenComparing(cluster::isLive))
            .toList();
    if (own.isEmpty()) {
      return new Act.Gone();
    }
    ClusterMember member = own.get(0);
    if (cluster.canSpare(member)) {
      return new Act.Remove(member);
    }
    boolean alone =
        cluster.members().stream()
            .filter(Predicate.not(ClusterMember::learner))
            .allMatch(own::contains);
    return alone
        ? new Act.Last()
        : new Act.Wait(
            "without member %s (%s) the voters that answer would be no quorum"
                .formatted(member.label(), member.id()));
  }
}
