package io.ec2cluster.e2e.redis;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.PythonProgram;
import io.ec2cluster.testing.standin.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Processes in which each client keeps setting the key of its own name to "wrote". Their
 * environment has the cluster's two {@code NAMES}, the {@code FIRST_ADDRESS} and the {@code
 * PASSWORD}. They resolve the names by a hosts file of their own.
 */
final class SentinelApplications {
  private static final Path SOURCES = Path.of("src/test/sentinel-clients").toAbsolutePath();
  private static final String POOL = "replica.maindb.example.com";
  private static final String PRIMARY = "primary.maindb.example.com";

  private final Tool processes;
  private final Path hosts;
  private final Path python;
  private final Path installed;
  private final List<ToolRun> runs = new ArrayList<>();

  /** Installs the clients, which needs the package registries the first time. */
  SentinelApplications(Tool processes, Path folder) throws IOException, InterruptedException {
    this.processes = processes;
    this.hosts = folder.resolve("hosts");
    this.python = PythonProgram.REDIS_PY.python();
    ToolRun install = processes.startShell(SOURCES, "sh install", Map.of());
    int exitCode = install.process().waitFor();
    assertThat(exitCode).as("%s", Files.readString(install.errors())).isZero();
    this.installed = Path.of(Files.readString(install.output()).strip());
  }

  /** Like Route 53, the pool's name gives one replica. */
  void pointNamesAt(Node primary, Node replica) throws IOException {
    String text =
        "127.0.0.1 localhost\n%s %s\n%s %s\n"
            .formatted(primary.address(), PRIMARY, replica.address(), POOL);
    // In place because it is mounted, and without a moment in which it is empty.
    Files.writeString(hosts, Strings.padEnd(text, 200, '\n'), CREATE, WRITE);
  }

  void start(Node first) {
    List<String> jvm = TestJvm.vector(SentinelWriters.class, first.address(), POOL, PRIMARY);
    // In nanoseconds. Netty would read the file only once.
    jvm.add(1, "-Dio.netty.hostsFileRefreshInterval=1000000000");
    start(first, jvm);
    start(first, List.of(python.toString(), "writer.py"));
    start(first, List.of(installed.resolve("node").toString(), "writer.js"));
    start(first, List.of(installed.resolve("writer").toString()));
  }

  private void start(Node first, List<String> command) {
    runs.add(
        processes.startShell(
            SOURCES,
            "exec unshare --mount sh -ec 'mount --bind \"$HOSTS\" /etc/hosts; exec \"$@\" 2>&1' - "
                + command.stream().collect(joining("' '", "'", "'")),
            Map.of(
                "HOSTS", hosts.toString(),
                "NAMES", POOL + " " + PRIMARY,
                "FIRST_ADDRESS", first.address(),
                "PASSWORD", RedisConnection.PASSWORD,
                "NODE_PATH", installed.resolve("node_modules").toString())));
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
