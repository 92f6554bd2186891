package io.ec2cluster.elb.balancer.haproxy;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/comm")).startsWith("haproxy");
    } catch (IOException endedOrHidden) {
      return false;
    }
  }

  /**
   * The used and idle connections of all backends to the server's address and port (management
   * guide, "show servers conn"). A HAProxy without that command accounts for none, which only makes
   * a drain longer.
   */
  private long ofNewestWorker(ServerState server) throws InterruptedException {
    List<List<String>> lines =
        socket
            .ask("show servers conn")
            .replaceFirst("^# ", "")
            .lines()
            .map(Splitter.on(' ').omitEmptyStrings()::splitToList)
            .toList();
    List<String> header = lines.get(0);
    return lines.stream()
        .filter(row -> OwnServers.normal(text(header, row, "addr")).equals(server.address()))
        .filter(row -> number(header, row, "port") == server.port())
        .mapToLong(row -> number(header, row, "used_cur") + number(header, row, "idle_cur"))
        .sum();
  }

  private static String text(List<String> header, List<String> row, String column) {
    int at = header.indexOf(column);
    return at >= 0 && at < row.size() ? row.get(at) : "";
  }

  private static long number(List<String> header, List<String> row, String column) {
    return Optional.ofNullable(Longs.tryParse(text(header, row, column))).orElse(0L);
  }
}
