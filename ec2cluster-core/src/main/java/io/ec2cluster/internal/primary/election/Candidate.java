package io.ec2cluster.internal.primary.election;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.role.NodeData;
import java.util.Optional;
import java.util.Set;

/**
 * A node that takes part in the election.
 *
 * @param cluster the cluster's name
 * @param account its AWS account, if it has one
 * @param region its region, if it has one
 * @param self the node as the owner of a record
 * @param target the host name or address that the primary name will point at once this node is the
 *     published primary
 * @param hosts all its own host names and addresses, by which it recognises a name that points at
 *     it
 * @param data the data that it holds
 * @param dataEpoch the latest epoch whose primary this data is known to come from; 0 if none is
 */
public record Candidate(
    String cluster,
    Optional<String> account,
    Optional<String> region,
    Owner self,
    String target,
    Set<String> hosts,
    NodeData data,
    long dataEpoch) {
  /** Copies the hosts and adds the target and the address. */
  public Candidate {
    hosts = ImmutableSet.<String>builder().addAll(hosts).add(target).add(self.address()).build();
  }

  /** A copy with other data. */
  public Candidate withData(NodeData other) {
    return new Candidate(cluster, account, region, self, target, hosts, other, dataEpoch);
  }

  /**
   * Whether a host name or address belongs to this node. Names are compared without case and
   * trailing dot, IPv6 addresses in any notation.
   */
  boolean isAt(String host) {
    return hosts.stream().map(Candidate::normalised).anyMatch(normalised(host)::equals);
  }

  private static String normalised(String host) {
    if (InetAddresses.isInetAddress(host)) {
      return InetAddresses.toAddrString(InetAddresses.forString(host));
    }
    String lower = Ascii.toLowerCase(host);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }
}
