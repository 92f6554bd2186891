package io.ec2cluster.etcd;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.group.Group;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** A group that reports nothing but whether it loses this node. */
public record SilentGroup(GroupMember self, BooleanSupplier losing) implements Group {
  public static Group of(GroupMember self, BooleanSupplier losing) {
    return new SilentGroup(self, losing);
  }

  @Override
  public GroupView read() {
    throw new EnvironmentException("the group does not answer");
  }

  @Override
  public Set<EtcdId> gone(List<ClusterMember> members) {
    return Set.of();
  }

  @Override
  public boolean isLosingSelf() {
    return losing.getAsBoolean();
  }
}
