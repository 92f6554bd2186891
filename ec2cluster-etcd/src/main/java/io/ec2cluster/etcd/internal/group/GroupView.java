package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of reading the group.
 *
 * @param members the nodes that are there, sorted by name
 * @param departing the nodes that are being removed and may still run; they may hold the last copy
 *     of the data
 * @param size how many nodes there should be
 */
public record GroupView(List<GroupMember> members, List<GroupMember> departing, int size) {
  /** Copies and sorts the nodes, so that every node sees the same order. */
  public GroupView {
    members = members.stream().sorted(Comparator.comparing(GroupMember::name)).toList();
    departing = departing.stream().sorted(Comparator.comparing(GroupMember::name)).toList();
  }

  /** A group that no node is leaving. */
  public GroupView(List<GroupMember> members, int size) {
    this(members, List.of(), size);
  }

  /** All nodes that may answer. */
  public List<GroupMember> running() {
    return Stream.concat(members.stream(), departing.stream()).toList();
  }

  /** The client URLs of the {@link #running} nodes. */
  public List<String> clientUrls() {
    return running().stream().map(GroupMember::clientUrl).toList();
  }

  /** Whether all nodes are there. */
  public boolean isComplete() {
    return members.size() >= size;
  }

  /** The node of a member of the cluster. */
  public Optional<GroupMember> find(ClusterMember entry) {
    return members.stream().filter(member -> member.is(entry)).findFirst();
  }
}
