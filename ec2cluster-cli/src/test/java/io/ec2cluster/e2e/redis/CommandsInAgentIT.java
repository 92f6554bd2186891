package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The shipped command beside the agents of two real servers on one machine. */
@Tag("ci")
@Timeout(600)
class CommandsInAgentIT {
  private final Path classLogs;
  private final RedisNodes nodes;
  private final Node first;
  private final Node second;
  private ToolRun agent;

  CommandsInAgentIT(@TempDir Path classLogs) throws IOException {
    int port = LoopbackPorts.free();
    this.classLogs = classLogs;
    nodes = new RedisNodes();
    first = nodes.failingOver(nodes.node(11), port);
    second = nodes.failingOver(nodes.node(12), port);
  }

  private ToolRun start(Node node, Map<String, String> variables, String... command) {
    Map<String, String> all = new HashMap<>(variables);
    all.put("EC2CLUSTER_JAVA_OPTS", "-Xmx96m -Xlog:class+load:file=" + classLogs + "/%p");
    nodes.environment(node, all);
    return nodes.start(node, command);
  }

  @BeforeEach
  void startCluster() throws IOException {
    for (Node node : List.of(first, second)) {
      Path file = node.folder().resolve("config.yaml");
      Files.writeString(file, Files.readString(file).replaceFirst("remote: .*", ""));
      nodes.run(node, "init").expect(0);
    }
    agent = nodes.start(first, "agent");
    nodes.start(second, "agent").awaitOutput("listening at");
    nodes.awaitSuccess(first, "failover");
  }

  @AfterEach
  void stopCluster() throws IOException {
    System.out.println(Files.readString(agent.errors()));
    nodes.close();
  }

  @Test
  void commandsRunInTheirOwnAgentAsTheyWouldByThemselves() throws Exception {
    assertThat(inAgent(first, "backup", "list").expect(2))
        .isEqualTo(byItself(Map.of("EC2CLUSTER_AGENT", "off"), "backup", "list"));
    assertThat(inAgent(first, "restart", "--dry-run").expect(0).steps())
        .isEqualTo(byItself(Map.of("AWS_PROFILE", "other"), "restart", "--dry-run").steps());
    assertThat(byItself(Map.of(), "lease", "show", "--cluster", "other", "-v").errors())
        .contains("works by itself: the agent has another configuration");
    inAgent(second, "failover");
    assertThat(inAgent(second, "status").output()).contains("\"verdict\"", first.id());

    ToolRun handover;
    FileChannel lock = lockNode();
    try (lock) {
      ToolRun cancelled = waiting("handover");
      cancelled.process().destroy();
      assertThat(cancelled.await().expect(143).text("outcome")).isEqualTo("interrupted");
      handover = waiting("handover");
    }

    assertThat(handover.await().expect(0).steps("done")).isNotEmpty();
    assertThat(isThin(handover)).isTrue();
    nodes.assertReplicates(second, List.of(first));
    assertThat(inAgent(first, "lease", "show").output())
        .isEqualTo(inAgent(second, "lease", "show").output());

    ProcessHandle server = nodes.server(first).orElseThrow();
    ToolRun restart;
    FileChannel again = lockNode();
    try (again) {
      restart = waiting("restart");
      agent.process().destroy();
    }
    restart.await().expect(0);
    agent.await().expect(143);
    assertThat(isThin(restart)).isTrue();
    assertThat(nodes.server(first).orElseThrow()).isNotEqualTo(server);
  }

  @Test
  void besideAStalledAgentAQueryIsAnsweredAndAChangeIsNotRepeated() throws Exception {
    ToolRun handover;
    FileChannel lock = lockNode();
    try (lock) {
      handover = waiting("handover");
      Signals.freeze(agent.process().toHandle());
    }

    byItself(Map.of(), "lease", "show").expect(0);
    assertThat(handover.await().expect(4).text("message")).contains("stopped answering");
  }

  private ToolResult inAgent(Node node, String... command) throws IOException {
    ToolRun run = start(node, Map.of(), command);
    ToolResult result = run.await();
    assertThat(isThin(run)).as("%s", result).isTrue();
    return result;
  }

  private ToolResult byItself(Map<String, String> variables, String... command) throws IOException {
    ToolRun run = start(first, variables, command);
    ToolResult result = run.await();
    assertThat(isThin(run)).as("%s", result).isFalse();
    return result;
  }

  private boolean isThin(ToolRun run) throws IOException {
    String loaded = Files.readString(classLogs.resolve(Long.toString(run.process().pid())));
    return Stream.of("software.amazon.", "picocli.", "com.fasterxml.", "com.google.")
        .noneMatch(loaded::contains);
  }

  private ToolRun waiting(String change) {
    return start(first, Map.of(), change).awaitOutput("another operation runs on this node");
  }

  /** Holds a change before its first step. */
  private FileChannel lockNode() throws IOException {
    FileChannel channel =
        FileChannel.open(
            first.folder().resolve("state/locks/maindb-i-11.lock"), StandardOpenOption.WRITE);
    channel.lock();
    return channel;
  }
}
