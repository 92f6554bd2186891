package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.List;
import java.util.Set;

/**
 * A list of addresses that a user maintains. Every listed node counts as present, and nobody is
 * ever gone.
 */
public final class StaticGroup implements Group {
  private final GroupMember self;
  private final GroupView view;

  public StaticGroup(GroupMember self, GroupView view) {
    this.self = self;
    this.view = view;
  }

  @Override
  public GroupMember self() {
    return self;
  }

  @Override
  public GroupView read() {
    return view;
  }

  /**
   * Only the user removes members, because a list proves nothing about nodes that are not on it.
   */
  @Override
  public Set<EtcdId> gone(List<ClusterMember> members) {
    return Set.of();
  }
}
