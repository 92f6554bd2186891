package io.ec2cluster.etcd.internal.api;

/**
 * What a member reports about itself. It needs no quorum for that.
 *
 * @param clusterId its cluster
 * @param memberId its id
 * @param leader the leader that it follows; {@link EtcdId#NONE} if it knows none
 * @param learner whether it does not vote
 * @param version its version
 * @param databaseSize bytes of its database file
 * @param raftIndex the last entry that it knows to be committed
 * @param appliedIndex the last entry that it has applied
 */
public record EtcdStatus(
    EtcdId clusterId,
    EtcdId memberId,
    EtcdId leader,
    boolean learner,
    String version,
    long databaseSize,
    long raftIndex,
    long appliedIndex) {
  /** Whether this member is the leader. */
  public boolean leads() {
    return leader.equals(memberId);
  }
}
