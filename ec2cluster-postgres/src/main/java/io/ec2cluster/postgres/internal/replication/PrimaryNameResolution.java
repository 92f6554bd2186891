package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.settings.DnsTarget;
import io.ec2cluster.spi.Assignment;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;

/**
 * What this node's resolver says of the primary name. It may still have the former primary, or
 * remember for many minutes that the name did not exist.
 */
final class PrimaryNameResolution {
  private PrimaryNameResolution() {}

  /** Whether a host that the back end offers would lead a replica to its primary now. */
  static boolean isReady(String host, Assignment assignment, ClusterSettings.Dns dns) {
    if (!host.equals(assignment.names().primary().text())) {
      return true;
    }
    try {
      List<InetAddress> found = List.of(InetAddress.getAllByName(host));
      return mayHaveAnotherAddress(dns)
          || !Collections.disjoint(
              found, List.of(InetAddress.getAllByName(assignment.primary().address())));
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  /** The role record has the private address, to which both of EC2's host names lead in a VPC. */
  private static boolean mayHaveAnotherAddress(ClusterSettings.Dns dns) {
    return dns.target().isPresent()
        && DnsTarget.named(dns.target().get().text())
            .map(DnsTarget.PUBLIC_IPV4::equals)
            .orElse(true);
  }
}
