package io.ec2cluster.internal.demo;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.cloud.local.LocalCloud;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Stands in for DNS, because this machine's resolver does not know a demo's zone. Each of its two
 * ports leads a new connection to the node that a name points at just then. Like DNS, it leaves
 * open connections alone. It runs in a process of its own.
 */
final class NameProxy {
  static final String ADDRESS = "127.0.0.1";
  private static final int BACKLOG = 512;

  private final LocalCloud cloud;
  private final int serverPort;

  private NameProxy(Path cloudDirectory, int serverPort) {
    this.cloud = LocalCloud.at(cloudDirectory).zone(DemoCluster.ZONE).build();
    this.serverPort = serverPort;
  }

  /** The command that starts it. Writers get the port that the servers have on their addresses. */
  static List<String> command(Path cloudDirectory, int writers, int readers) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseSerialGC",
        "-XX:-UsePerfData",
        "-XX:TieredStopAtLevel=1",
        "-Xms8m",
        "-cp",
        System.getProperty("java.class.path"),
        NameProxy.class.getName(),
        cloudDirectory.toString(),
        String.valueOf(writers),
        String.valueOf(readers));
  }

  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(arguments[1]);
    NameProxy proxy = new NameProxy(Path.of(arguments[0]), port);
    try (ServerSocket readers = listen(Integer.parseInt(arguments[2]));
        ServerSocket writers = listen(port)) {
      DaemonThreads.start("readers", () -> proxy.serve(readers, DemoCluster.REPLICA_NAME));
      proxy.serve(writers, DemoCluster.PRIMARY_NAME);
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, BACKLOG, InetAddresses.forString(ADDRESS));
  }

  private void serve(ServerSocket listener, DnsName name) {
    while (true) {
      try {
        Socket client = listener.accept();
        DaemonThreads.start("answers", () -> forward(client, name));
      } catch (IOException outOfDescriptors) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100));
      }
    }
  }

  private void forward(Socket client, DnsName name) {
    try (client;
        Socket server = new Socket()) {
      String host = cloud.hostFor(name, Optional.empty()).orElseThrow(UnknownHostException::new);
      server.connect(new InetSocketAddress(InetAddresses.forString(host), serverPort));
      DaemonThreads.start("requests", () -> copy(client, server));
      copy(server, client);
    } catch (IOException noServer) {
      // The client sees its connection closed.
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      try {
        to.setTcpNoDelay(true);
        from.getInputStream().transferTo(to.getOutputStream());
      } finally {
        to.shutdownOutput();
      }
    } catch (IOException reset) {
      // Both sockets are closed once the server's side has ended.
    }
  }
}
