package io.ec2cluster.etcd.internal.regions;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One TCP port opened to one member of another region.
 *
 * @param cluster the member's cluster
 * @param member the member's instance id
 * @param region the member's region
 * @param cidr the member's address, as a range of one
 * @param port the port
 */
record IngressRule(String cluster, String member, String region, String cidr, int port) {
  /** Uses only characters that a description may have (EC2 API reference, IpRange). */
  private static final Pattern DESCRIPTION =
      Pattern.compile(
          "ec2cluster etcd=(?<cluster>\\S+) member=(?<member>\\S+) region=(?<region>\\S+)");

  /** The description by which a rule is recognised as ours. */
  String description() {
    return "ec2cluster etcd=%s member=%s region=%s".formatted(cluster, member, region);
  }

  /** Reads a rule that has our mark for a cluster; empty for all other rules. */
  static Optional<IngressRule> read(String cluster, String description, String cidr, int port) {
    Matcher mark = DESCRIPTION.matcher(description);
    return mark.matches() && mark.group("cluster").equals(cluster)
        ? Optional.of(
            new IngressRule(cluster, mark.group("member"), mark.group("region"), cidr, port))
        : Optional.empty();
  }

  /** Whether both let in the same traffic. */
  boolean opensTheSame(IngressRule other) {
    return cidr.equals(other.cidr) && port == other.port;
  }
}
