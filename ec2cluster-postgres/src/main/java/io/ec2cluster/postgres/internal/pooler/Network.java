package io.ec2cluster.postgres.internal.pooler;

import com.google.common.collect.ImmutableList;
import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** The addresses that a rule is for. */
record Network(InetAddress address, InetAddress mask) {
  static final ImmutableList<Network> ALL =
      ImmutableList.of(of("0.0.0.0", "0.0.0.0"), of("::", "::"));
  static final ImmutableList<Network> LOOPBACK =
      ImmutableList.of(of("127.0.0.0", "255.0.0.0"), of("::1", "ffff:".repeat(7) + "ffff"));

  private static Network of(String address, String mask) {
    return new Network(InetAddresses.forString(address), InetAddresses.forString(mask));
  }

  /** By the columns of pg_hba_file_rules. Empty if only the server can tell, as for a host name. */
  static Optional<List<Network>> parse(String address, String mask) {
    if (!InetAddresses.isInetAddress(address) || !InetAddresses.isInetAddress(mask)) {
      return switch (address) {
        case "all" -> Optional.of(ALL);
        case "localhost" -> Optional.of(LOOPBACK);
        default -> Optional.empty();
      };
    }
    // Java takes ::ffff:10.0.0.1 for IPv4. No client has such an address.
    Network network = of(address, mask);
    return Optional.of(network.hasFamilyOf(network.address) ? List.of(network) : List.of());
  }

  boolean contains(InetAddress client) {
    return hasFamilyOf(client) && masked(client).equals(masked(address));
  }

  private boolean hasFamilyOf(InetAddress other) {
    return other.getAddress().length == mask.getAddress().length;
  }

  private BigInteger masked(InetAddress other) {
    return InetAddresses.toBigInteger(other).and(InetAddresses.toBigInteger(mask));
  }

  /** Without the host's bits: unlike Postgres, PgBouncer lets nothing match 10.0.0.5/8 (hba.c). */
  String text() {
    InetAddress first =
        mask instanceof Inet4Address
            ? InetAddresses.fromIPv4BigInteger(masked(address))
            : InetAddresses.fromIPv6BigInteger(masked(address));
    return InetAddresses.toAddrString(first) + " " + InetAddresses.toAddrString(mask);
  }
}
