package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.etcd.internal.api.ClusterMember;

/**
 * A node of the group.
 *
 * @param name its name in the cluster
 * @param peerUrl where the members reach its etcd
 * @param clientUrl where clients reach its etcd
 */
public record GroupMember(String name, String peerUrl, String clientUrl) {
  /** Whether a member of the cluster is this node: it has the node's name or address. */
  public boolean is(ClusterMember member) {
    return member.name().equals(name) || member.peerUrls().contains(peerUrl);
  }
}
