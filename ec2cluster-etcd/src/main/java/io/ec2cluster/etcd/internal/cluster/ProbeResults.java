package io.ec2cluster.etcd.internal.cluster;

import com.google.common.collect.ImmutableSortedMap;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What answered at the addresses of members.
 *
 * @param clusters the clusters that a quorum confirms
 * @param withoutQuorum the client URLs that answered, but whose cluster no quorum confirms
 * @param refusals the client URLs where a live process refuses to answer, with the reasons; whether
 *     there is a quorum is then not known
 */
public record ProbeResults(
    List<ClusterView> clusters, SortedSet<String> withoutQuorum, Map<String, String> refusals) {
  public ProbeResults {
    clusters = List.copyOf(clusters);
    withoutQuorum = new TreeSet<>(withoutQuorum);
    refusals = ImmutableSortedMap.copyOf(refusals);
  }

  /** Answers without a refusal. */
  public ProbeResults(List<ClusterView> clusters, SortedSet<String> withoutQuorum) {
    this(clusters, withoutQuorum, ImmutableSortedMap.of());
  }

  /** No answers. */
  public static ProbeResults none() {
    return new ProbeResults(List.of(), new TreeSet<>());
  }

  /** The cluster with an id. */
  public Optional<ClusterView> find(EtcdId cluster) {
    return clusters.stream().filter(view -> view.clusterId().equals(cluster)).findFirst();
  }

  /** Whether a member is alive, even if it only refuses. */
  public boolean isAlive(ClusterView cluster, ClusterMember member) {
    return cluster.isLive(member) || member.clientUrls().stream().anyMatch(refusals::containsKey);
  }

  /**
   * Which live processes do not say whether there is a quorum, as text; empty if there are none.
   */
  public Optional<String> refused() {
    return refusals.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "it is not known whether a quorum answers, because a member is up and refuses to answer: %s. Correct etcd: tls or auth, or end what runs there if it is no member"
                .formatted(String.join("; ", refusals.values())));
  }
}
