package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.records.Published;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a node does while its etcd runs. Pure.
 *
 * @param formingTimeout how long a founding may go without progress before another replaces it
 * @param largestLag see {@link LearnerPromotion}
 */
public record RunningRules(Duration formingTimeout, long largestLag) {
  /**
   * What a node knows while its etcd runs.
   *
   * @param self this node
   * @param group the group; empty if it could not be read
   * @param record the founding record
   * @param own the status of its etcd; empty while it does not answer
   * @param dataCluster the cluster that its data belongs to; empty until etcd has written some
   * @param cluster its cluster, if a quorum confirms it
   * @param open whether its etcd listens to clients
   * @param goneMembers members that have been proven to be gone for longer than the grace period
   * @param recordUnchanged how long the record has not changed, by this node's own clock
   */
  record Inputs(
      GroupMember self,
      Optional<GroupView> group,
      Optional<FoundingRecord> record,
      Optional<EtcdStatus> own,
      Optional<EtcdId> dataCluster,
      Optional<ClusterView> cluster,
      boolean open,
      Set<EtcdId> goneMembers,
      Duration recordUnchanged) {
    Inputs {
      goneMembers = Set.copyOf(goneMembers);
    }

    /** Whether this node's vote counts and its etcd serves clients. */
    boolean serves() {
      return open
          && record.isPresent()
          && record.get().isFormed()
          && own.filter(status -> !status.learner())
              .flatMap(status -> cluster.flatMap(view -> view.find(status.memberId())))
              .filter(me -> !me.learner())
              .isPresent();
    }

    /**
     * What this node publishes: the formed cluster, if its etcd leads it and is open to clients.
     */
    Optional<Published> published() {
      boolean leads = own.isPresent() && own.get().leads();
      boolean formed = record.isPresent() && record.get().isFormed();
      return leads && formed && open
          ? cluster
              .filter(view -> record.get().cluster().equals(view.clusterId()))
              .map(ClusterView::published)
          : Optional.empty();
    }
  }

  RunningAction decide(Inputs inputs) {
    Optional<EtcdId> expected = inputs.record().map(FoundingRecord::cluster);
    Optional<EtcdId> found = inputs.dataCluster();
    if (expected.isPresent() && found.isPresent() && !found.equals(expected)) {
      return new RunningAction.Stop(
          "etcd runs with data of cluster %s, and this group's is %s"
              .formatted(found.get(), expected.get()));
    }
    return inputs.own().map(own -> decide(inputs, own)).orElseGet(() -> stuck(inputs));
  }

  private RunningAction decide(Inputs inputs, EtcdStatus own) {
    Optional<FoundingRecord> record = inputs.record();
    if (!inputs.open() && record.isPresent() && record.get().isFormed()) {
      return new RunningAction.Open();
    }
    if (inputs.cluster().isEmpty()) {
      return stuck(inputs);
    }
    ClusterView cluster = inputs.cluster().get();
    if (record.isEmpty()) {
      return adoption(inputs, cluster);
    }
    if (!record.get().isFormed()) {
      return new RunningAction.MarkFormed();
    }
    return inCluster(inputs, own, cluster);
  }

  /** A cluster belongs to the group if most of its members are in the group. */
  private static RunningAction adoption(Inputs inputs, ClusterView cluster) {
    long ours = inputs.group().map(cluster::countIn).orElse(0L);
    return ours * 2 > cluster.members().size()
        ? new RunningAction.Adopt(cluster.clusterId())
        : new RunningAction.Keep();
  }

  private RunningAction inCluster(Inputs inputs, EtcdStatus own, ClusterView cluster) {
    Optional<ClusterMember> me = cluster.find(own.memberId());
    if (me.isPresent() && me.get().learner()) {
      return new LearnerPromotion(largestLag).isDue(me.get(), own, cluster)
          ? new RunningAction.Promote(own.memberId())
          : new RunningAction.Keep();
    }
    return cluster.leader().equals(own.memberId())
        ? cluster.members().stream()
            .filter(member -> inputs.goneMembers().contains(member.id()) && !cluster.isLive(member))
            .filter(cluster::canSpare)
            .findFirst()
            .<RunningAction>map(RunningAction.Remove::new)
            .orElseGet(RunningAction.Keep::new)
        : new RunningAction.Keep();
  }

  /** If a founder has left the group, a founding by the present nodes replaces this one. */
  private RunningAction stuck(Inputs inputs) {
    boolean over = inputs.recordUnchanged().compareTo(formingTimeout) >= 0;
    Optional<FoundingRecord> forming = inputs.record().filter(record -> !record.isFormed());
    if (forming.isEmpty() || inputs.group().isEmpty() || !over) {
      return new RunningAction.Keep();
    }
    GroupView group = inputs.group().get();
    return group.members().contains(inputs.self()) && !forming.get().canFormWith(group)
        ? new RunningAction.FoundAnew(group.members())
        : new RunningAction.Keep();
  }
}
