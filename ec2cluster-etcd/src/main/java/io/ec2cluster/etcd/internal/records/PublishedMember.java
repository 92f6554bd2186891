package io.ec2cluster.etcd.internal.records;

import com.google.common.base.Ascii;
import com.google.common.net.InetAddresses;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.internal.os.text.IpAddresses;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member, as its records describe it.
 *
 * @param id its id
 * @param name its name
 * @param label the label of its own record
 * @param client where clients reach it
 * @param peer where the members reach it
 */
record PublishedMember(String id, String name, String label, URI client, URI peer) {
  private static final int LONGEST = 63;

  /**
   * EC2's host names contain the address: {@code ip-10-0-0-1.ec2.internal}, {@code ec2-52-1-2-3.…}.
   */
  private static final Pattern EC2 =
      Pattern.compile("(?:ip|ec2)-(\\d{1,3})-(\\d{1,3})-(\\d{1,3})-(\\d{1,3})(?:\\..*)?");

  /** A member; empty if its URLs name no host. */
  static Optional<PublishedMember> of(ClusterMember member) {
    Optional<URI> peer = member.peerUrls().stream().flatMap(url -> uri(url).stream()).findFirst();
    List<URI> clients = member.clientUrls().stream().flatMap(url -> uri(url).stream()).toList();
    // A member may listen at several URLs. The one with the peer URL's host is no loopback address.
    Optional<URI> client =
        clients.stream()
            .filter(url -> peer.isPresent() && peer.get().getHost().equals(url.getHost()))
            .findFirst()
            .or(() -> clients.stream().findFirst());
    return peer.isEmpty() || client.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PublishedMember(
                member.id().hex(), member.name(), label(member), client.get(), peer.get()));
  }

  private static Optional<URI> uri(String url) {
    try {
      return Optional.of(URI.create(url)).filter(uri -> uri.getHost() != null && uri.getPort() > 0);
    } catch (IllegalArgumentException notOne) {
      return Optional.empty();
    }
  }

  /** An instance id stays as it is. An address is written as in EC2's host names. */
  private static String label(ClusterMember member) {
    String prefix = InetAddresses.isInetAddress(member.name()) ? "ip-" : "";
    String label = prefix + Ascii.toLowerCase(member.name()).replaceAll("[^a-z0-9-]", "-");
    return label.length() <= LONGEST && DnsName.isLabel(label) && !label.equals("etcd-server")
        ? label
        : "m-" + member.id().hex();
  }

  /** A copy with a label that no other member can have. */
  PublishedMember labelledById() {
    return new PublishedMember(id, name, "m-" + id, client, peer);
  }

  /** The member's address, if its URL contains one. */
  Optional<InetAddress> address() {
    return addressIn(client.getHost());
  }

  /** The address that a host is, or that its EC2 name contains. */
  private static Optional<InetAddress> addressIn(String host) {
    String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    Matcher name = EC2.matcher(bare);
    if (!name.matches()) {
      return IpAddresses.parse(bare);
    }
    return IpAddresses.parse(
        "%s.%s.%s.%s".formatted(name.group(1), name.group(2), name.group(3), name.group(4)));
  }

  boolean isReachedByName() {
    return !client.getHost().startsWith("[") && !InetAddresses.isInetAddress(client.getHost());
  }

  /**
   * Whether a record's value means this member: by its address, its name, or a host name that
   * contains either.
   */
  boolean isMeantBy(String host) {
    String bare = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    if (bare.equalsIgnoreCase(client.getHost()) || bare.equalsIgnoreCase(peer.getHost())) {
      return true;
    }
    Optional<InetAddress> meant = addressIn(bare);
    return meant.isPresent()
        ? meant.equals(address()) || meant.equals(addressIn(peer.getHost()))
        : Ascii.equalsIgnoreCase(bare.split("\\.", -1)[0], label);
  }
}
