package io.ec2cluster.e2e.redis;

import static java.util.stream.Collectors.joining;

import io.ec2cluster.e2e.clients.HostsFile;
import io.ec2cluster.e2e.clients.Programs;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Processes in which each client keeps setting the key of its own name to "wrote". Their
 * environment has the cluster's two {@code NAMES}, the {@code FIRST_ADDRESS} and the {@code
 * PASSWORD}. They resolve the names by a hosts file of their own.
 */
final class SentinelApplications {
  private static final Path SOURCES = Path.of("src/test/clients/sentinel").toAbsolutePath();
  private static final String POOL = HostsFile.REPLICA;
  private static final String PRIMARY = HostsFile.PRIMARY;

  private final Tool processes;
  private final HostsFile hosts;
  private final List<Path> launchers;
  private final List<ToolRun> runs = new ArrayList<>();

  /** Installs the clients, which needs the package registries the first time. */
  SentinelApplications(Tool processes, Path folder) {
    this.processes = processes;
    this.hosts = new HostsFile(folder.resolve("hosts"));
    this.launchers =
        Stream.of("writer.py", "writer.js", "writer.go")
            .map(SOURCES::resolve)
            .map(Programs::install)
            .toList();
  }

  /** Like Route 53, the pool's name gives one replica. */
  void pointNamesAt(Node primary, Node replica) throws IOException {
    hosts.point(primary.address(), replica.address());
  }

  void start(Node first) {
    List<String> jvm = TestJvm.vector(SentinelWriters.class, first.address(), POOL, PRIMARY);
    jvm.addAll(1, List.of(HostsFile.READ_AGAIN_BY_NETTY, Programs.WITHOUT_EPOLL));
    start(first, jvm);
    launchers.forEach(launcher -> start(first, List.of(launcher.toString())));
  }

  private void start(Node first, List<String> command) {
    runs.add(
        processes.startShell(
            SOURCES,
            hosts.around(command).stream().collect(joining("' '", "exec '", "' 2>&1")),
            Map.of(
                "NAMES",
                POOL + " " + PRIMARY,
                "FIRST_ADDRESS",
                first.address(),
                "PASSWORD",
                RedisConnection.PASSWORD)));
  }

  /** The end of what each process has printed. */
  String output() throws IOException {
    StringBuilder all = new StringBuilder();
    for (ToolRun run : runs) {
      String text = Files.readString(run.errors()) + Files.readString(run.output());
      all.append(text, Math.max(0, text.length() - 3000), text.length()).append('\n');
    }
    return all.toString();
  }
}
