package io.ec2cluster.elb.internal.balancer.haproxy;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Longs;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.internal.os.text.IpAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The processes of HAProxy that finish their requests after a reload (management guide, "Stopping
 * and restarting HAProxy"). The runtime socket reaches only the newest process. So their
 * connections are those that the kernel lists and the newest process does not know.
 *
 * @param socket the runtime socket
 */
record OldWorkers(RuntimeSocket socket) {
  /** For how long after a reload old processes are expected where they cannot be seen. */
  private static final Duration LIFETIME = Duration.ofHours(1);

  /** Counts their connections to a server. */
  long connectionsTo(ServerState server) throws InterruptedException {
    if (!InetAddresses.isInetAddress(server.address()) || !mayExist()) {
      return 0;
    }
    Optional<InetAddress> proxy = socket.place().findRemoteHost();
    InetSocketAddress endpoint =
        new InetSocketAddress(InetAddresses.forString(server.address()), server.port());
    long before = ofNewestWorker(server);
    long all =
        TcpTable.clientsOf(endpoint).stream()
            .filter(client -> proxy.map(client.getAddress()::equals).orElse(true))
            .count();
    // A connection that the newest process opens or closes meanwhile must not hide an old one.
    return Math.max(0, all - Math.min(before, ofNewestWorker(server)));
  }

  private boolean mayExist() throws InterruptedException {
    String info = socket.ask("show info");
    Optional<ProcessHandle> newest =
        findNumber(info, "Pid: ")
            .filter(pid -> socket.place().findRemoteHost().isEmpty())
            .flatMap(ProcessHandle::of)
            .filter(OldWorkers::isHaproxy);
    return newest
        .flatMap(ProcessHandle::parent)
        .filter(OldWorkers::isHaproxy)
        .map(master -> master.children().filter(OldWorkers::isHaproxy).count() > 1)
        .orElseGet(() -> findNumber(info, "Uptime_sec: ").orElse(0L) < LIFETIME.toSeconds());
  }

  private static Optional<Long> findNumber(String info, String label) {
    return info.lines()
        .filter(line -> line.startsWith(label))
        .findFirst()
        .map(line -> Longs.tryParse(line.substring(label.length())));
  }

  private static boolean isHaproxy(ProcessHandle process) {
    return Proc.read(process.pid(), "comm").startsWith("haproxy");
  }

  /**
   * The used and idle connections of all backends to the server's address and port (management
   * guide, "show servers conn"). A HAProxy without that command accounts for none, which only makes
   * a drain longer.
   */
  private long ofNewestWorker(ServerState server) throws InterruptedException {
    String question = "show servers conn";
    String answer = socket.ask(question);
    if (!ResponseTable.isTable(answer)) {
      return 0;
    }
    ResponseTable table = ResponseTable.connections(question, answer);
    return table.rows().stream()
        .filter(row -> IpAddresses.normal(table.text(row, "addr")).equals(server.address()))
        .filter(row -> table.number(row, "port") == server.port())
        .mapToLong(row -> table.number(row, "used_cur") + table.number(row, "idle_cur"))
        .sum();
  }
}
