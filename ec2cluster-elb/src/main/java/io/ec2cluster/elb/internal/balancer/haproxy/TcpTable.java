package io.ec2cluster.elb.internal.balancer.haproxy;

import com.google.common.base.Splitter;
import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The TCP connections of this machine, as Linux lists them (proc(5), {@code /proc/net/tcp}). */
final class TcpTable {
  private static final List<Path> FILES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String ESTABLISHED = "01";

  private TcpTable() {}

  /** The clients that are connected to a server. Either end may be on this machine. */
  static Set<InetSocketAddress> clientsOf(InetSocketAddress server) {
    Set<InetSocketAddress> clients = new HashSet<>();
    for (Path file : FILES.stream().filter(Files::exists).toList()) {
      try {
        for (String line : Files.readAllLines(file)) {
          List<String> fields = Splitter.on(' ').omitEmptyStrings().splitToList(line);
          if (fields.get(3).equals(ESTABLISHED)) {
            InetSocketAddress local = endpoint(fields.get(1));
            InetSocketAddress remote = endpoint(fields.get(2));
            if (local.equals(server) || remote.equals(server)) {
              clients.add(local.equals(server) ? remote : local);
            }
          }
        }
      } catch (IOException failure) {
        throw new EnvironmentException(
            "cannot read %s to count the connections to %s: %s".formatted(file, server, failure),
            failure);
      }
    }
    return clients;
  }

  /** Parses ADDRESS:PORT, where the address consists of 32-bit words in the machine's order. */
  private static InetSocketAddress endpoint(String hex) throws UnknownHostException {
    int colon = hex.indexOf(':');
    ByteBuffer address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < colon; at += 8) {
      address.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
    }
    return new InetSocketAddress(
        InetAddress.getByAddress(address.array()), Integer.parseInt(hex.substring(colon + 1), 16));
  }
}
