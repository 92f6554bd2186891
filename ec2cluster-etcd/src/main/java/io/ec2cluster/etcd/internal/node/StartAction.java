package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.group.GroupMember;
import java.util.List;

/** What a node does while its etcd does not run. */
public sealed interface StartAction {
  /** The decision as text, for users. */
  String message();

  /** Do nothing now, and probe again. */
  record Wait(String message) implements StartAction {}

  /** Do nothing until a user has acted. */
  record Refuse(String message) implements StartAction {}

  /**
   * Write the record of a founding: the first one, or one that replaces a founding that did not
   * form.
   */
  record Found(List<GroupMember> founders) implements StartAction {
    public Found {
      founders = List.copyOf(founders);
    }

    @Override
    public String message() {
      return "creating the cluster with "
          + founders.stream().limit(FoundingRecord.MOST_FOUNDERS).map(GroupMember::name).toList();
    }
  }

  /** Write the record of a cluster that already exists. */
  record Adopt(EtcdId cluster) implements StartAction {
    @Override
    public String message() {
      return "adopting cluster " + cluster;
    }
  }

  /** Start etcd for the first time, as a founder in the record. */
  record StartAsFounder() implements StartAction {
    @Override
    public String message() {
      return "starting as one of the first members";
    }
  }

  /**
   * Start etcd with its existing data.
   *
   * @param open whether clients may know of the cluster
   */
  record StartWithData(boolean open) implements StartAction {
    @Override
    public String message() {
      return "starting with the data that is there";
    }
  }

  /** Move aside data that the cluster no longer counts on, and probe again. */
  record MoveDataAside(String message) implements StartAction {}

  /** Remove old entries of this node, then join as a learner. */
  record Join(EtcdId cluster) implements StartAction {
    @Override
    public String message() {
      return "joining cluster " + cluster;
    }
  }
}
