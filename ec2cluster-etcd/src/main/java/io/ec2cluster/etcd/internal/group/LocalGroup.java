package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.InstanceState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The live nodes of the local back end. The back end also proves which nodes are gone. */
public final class LocalGroup implements Group {
  private final GroupMember self;
  private final GroupDirectory directory;
  private final Cloud cloud;
  private final String life;
  private final int size;

  /**
   * Makes a group.
   *
   * @param life the name under which its nodes report that they are alive
   */
  public LocalGroup(
      GroupMember self, GroupDirectory directory, Cloud cloud, String life, int size) {
    this.self = self;
    this.directory = directory;
    this.cloud = cloud;
    this.life = life;
    this.size = size;
  }

  @Override
  public GroupMember self() {
    return self;
  }

  @Override
  public GroupView read() {
    List<GroupMember> all = directory.members();
    Set<String> dead = dead(all);
    return new GroupView(
        all.stream().filter(member -> !dead.contains(member.name())).toList(), size);
  }

  @Override
  public Set<EtcdId> gone(List<ClusterMember> members) {
    List<GroupMember> all = directory.members();
    Set<String> dead = dead(all);
    Set<EtcdId> gone = new HashSet<>();
    for (ClusterMember member : members) {
      List<GroupMember> entries = all.stream().filter(entry -> entry.is(member)).toList();
      // An unknown member is not gone, and a live node may have taken over an address.
      if (!entries.isEmpty() && entries.stream().allMatch(entry -> dead.contains(entry.name()))) {
        gone.add(member.id());
      }
    }
    return gone;
  }

  private Set<String> dead(List<GroupMember> all) {
    Set<String> names = all.stream().map(GroupMember::name).collect(Collectors.toSet());
    Map<String, InstanceState> states = cloud.instances(life, names);
    return names.stream()
        .filter(name -> states.containsKey(name) && states.get(name).life() == OwnerLife.DEAD)
        .collect(Collectors.toSet());
  }
}
