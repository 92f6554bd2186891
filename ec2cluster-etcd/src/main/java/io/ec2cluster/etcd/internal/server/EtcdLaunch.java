package io.ec2cluster.etcd.internal.server;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.group.GroupMember;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How etcd is started.
 *
 * @param self this node
 * @param bootstrap what etcd needs to know if it has no data
 * @param open whether it listens to clients, and not only to this node
 */
public record EtcdLaunch(GroupMember self, Optional<Bootstrap> bootstrap, boolean open) {
  /**
   * What etcd needs to know for its first start.
   *
   * @param state {@code new} for a founder, {@code existing} for a node that joins
   * @param token the cluster's token
   * @param members the peer URLs by the members' names
   */
  public record Bootstrap(String state, String token, Map<String, String> members) {
    public Bootstrap {
      members = ImmutableMap.copyOf(members);
    }
  }

  /** A start with existing data. */
  public static EtcdLaunch withData(GroupMember self, boolean open) {
    return new EtcdLaunch(self, Optional.empty(), open);
  }

  /** A start as a founder. */
  public static EtcdLaunch founding(GroupMember self, FoundingRecord record) {
    Bootstrap bootstrap = new Bootstrap("new", record.token(), record.founders());
    return new EtcdLaunch(self, Optional.of(bootstrap), false);
  }

  /**
   * A start that joins a cluster which already lists this node. etcd compares the lists by their
   * peer URLs, so a member that has no name yet may get any.
   *
   * @param open whether it listens to clients from the start. It must not if an earlier generation
   *     of the founding may still run somewhere: if the peer URLs are the same, etcd takes the
   *     cluster of the peer that answers first, and only its own status shows which one that was
   */
  public static EtcdLaunch joining(
      GroupMember self, Iterable<ClusterMember> members, boolean open) {
    ImmutableMap.Builder<String, String> urls = ImmutableMap.builder();
    Set<String> taken = new HashSet<>(List.of("", self.name()));
    for (ClusterMember member : members) {
      // After data has changed nodes, two members may have one name for a while.
      String own = taken.add(member.name()) ? member.name() : "unnamed-" + member.id();
      String name = member.peerUrls().contains(self.peerUrl()) ? self.name() : own;
      urls.put(name, String.join("," + name + "=", member.peerUrls()));
    }
    return new EtcdLaunch(
        self, Optional.of(new Bootstrap("existing", "joined", urls.buildOrThrow())), open);
  }
}
