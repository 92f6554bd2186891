package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.List;
import java.util.Set;

/**
 * The nodes that should be one cluster: an Auto Scaling group, a list, or a directory. For use by
 * one thread.
 */
public interface Group {
  /** This node. */
  GroupMember self();

  /**
   * Reads who is in the group.
   *
   * @throws io.ec2cluster.EnvironmentException if the group cannot be read, which proves nothing
   *     about its members
   */
  GroupView read() throws InterruptedException;

  /**
   * The members of the cluster that are proven to be gone for good: they are not in the group, and
   * their instances no longer exist. An unknown member does not count as gone.
   *
   * @throws io.ec2cluster.EnvironmentException if this cannot be found out
   */
  Set<EtcdId> gone(List<ClusterMember> members) throws InterruptedException;

  /**
   * The state of this node in the group, as of the last read. It counts as a member if nothing says
   * otherwise.
   *
   * @throws io.ec2cluster.EnvironmentException if this cannot be found out
   */
  default Belonging belonging() throws InterruptedException {
    return Belonging.MEMBER;
  }

  /**
   * Whether this node is leaving the group for good, according to a fresh read. A list or a
   * directory never says so.
   *
   * @throws io.ec2cluster.EnvironmentException if this cannot be found out
   */
  default boolean isLosingSelf() throws InterruptedException {
    return false;
  }

  /** The hooks by which the group holds this node when it arrives and departs; none by default. */
  default LifecycleHooks hooks() {
    return LifecycleHooks.none();
  }
}
