package io.ec2cluster.internal.demo;

import com.google.common.net.InetAddresses;
import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses the loopback addresses of the nodes, and a port that is free on all of them. */
final class DemoAddresses {
  private static final int FIRST = 11;
  private static final int ATTEMPTS = 50;

  private DemoAddresses() {}

  /** Addresses from 127.0.0.11 on. */
  static List<String> of(int nodes) {
    return IntStream.range(0, nodes).mapToObj(index -> "127.0.0." + (FIRST + index)).toList();
  }

  /**
   * A port that is free now. The kernel proposes it, so demos that start at the same time hardly
   * ever get the same one.
   *
   * @throws EnvironmentException if one of the addresses does not belong to this machine
   */
  static int freePort(List<String> addresses) {
    addresses.forEach(DemoAddresses::proposed);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int port = proposed(addresses.get(0));
      if (addresses.stream().allMatch(address -> isFree(address, port))) {
        return port;
      }
    }
    throw new EnvironmentException(
        "found no port that is free at all of %s in %d attempts: see what listens on this machine"
            .formatted(addresses, ATTEMPTS));
  }

  /**
   * The usual port if it is free, so that URLs stay the same; else the next free one in steps of
   * ten.
   */
  static int portNear(int usual, List<String> addresses) {
    return IntStream.iterate(usual, port -> port + 10)
        .limit(ATTEMPTS)
        .filter(port -> addresses.stream().allMatch(address -> isFree(address, port)))
        .findFirst()
        .orElseGet(() -> freePort(addresses));
  }

  /** Whether a server accepts connections there. */
  static boolean answers(String address, int port) {
    try (Socket socket = new Socket(InetAddresses.forString(address), port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }

  private static int proposed(String address) {
    try (ServerSocket socket = listen(address, 0)) {
      return socket.getLocalPort();
    } catch (IOException failure) {
      throw new EnvironmentException(
          ("cannot listen at %s (%s): the demo gives every node a loopback address of its own. "
                  + "All of 127.0.0.0/8 is there once the loopback device is up: 'ip link set lo up'")
              .formatted(address, failure.getMessage()),
          failure);
    }
  }

  private static boolean isFree(String address, int port) {
    try (ServerSocket socket = listen(address, port)) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static ServerSocket listen(String address, int port) throws IOException {
    InetAddress local = InetAddresses.forString(address);
    return new ServerSocket(port, 1, local);
  }
}
