package io.ec2cluster.internal.os.text;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** Reads texts that may be IP addresses. Host names are never resolved. */
public final class IpAddresses {
  private IpAddresses() {}

  public static Optional<InetAddress> parse(String text) {
    return Optional.of(text).filter(InetAddresses::isInetAddress).map(InetAddresses::forString);
  }

  /**
   * An address in one form for comparisons, because IPv6 has several. Other texts stay as they are.
   */
  public static String normal(String text) {
    return parse(text).map(InetAddresses::toAddrString).orElse(text);
  }

  public static boolean isLoopback(String text) {
    return parse(text).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Whether a server that listens at these addresses is reached from this machine alone. */
  public static boolean areLoopback(List<String> addresses) {
    return addresses.stream().allMatch(one -> one.equals("localhost") || isLoopback(one));
  }

  /** The address at which this machine reaches a program that listens on that one. */
  public static String reaching(InetAddress listens) {
    return (listens.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : listens)
        .getHostAddress();
  }

  /** Whether it stands for all addresses of the machine, as {@code 0.0.0.0} does. */
  public static boolean isWildcard(String text) {
    return parse(text).filter(InetAddress::isAnyLocalAddress).isPresent();
  }
}
