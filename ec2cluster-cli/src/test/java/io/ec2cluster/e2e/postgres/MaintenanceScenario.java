package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;

/** Up to three nodes with agents, real servers and real PgBouncers. */
abstract class MaintenanceScenario {
  static final String STARTED = "SELECT pg_postmaster_start_time()";

  final int agentPort = LoopbackPorts.free();
  private final int poolerPort = LoopbackPorts.free();
  final PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
  final Node first = nodes.node(11);
  final Node second = nodes.node(12);
  final Node third = nodes.node(13);
  final List<Node> all = List.of(first, second, third);
  final Map<Node, ToolRun> agents = new LinkedHashMap<>();
  final List<LoopbackPooler> poolers = new ArrayList<>();

  MaintenanceScenario() throws IOException {
    edit(all, "  settle: 1h", "  settle: 1h\n  replica-ttl: 1s");
    edit(
        all,
        "  settings: {",
        "  password-file: " + secret("password", "of-the-members") + "\n  settings: {");
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    poolers.forEach(LoopbackPooler::close);
    nodes.close();
  }

  Path secret(String name, String text) throws IOException {
    Path file = Files.writeString(nodes.folder().resolve(name), text + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  static void edit(List<Node> some, String old, String text) throws IOException {
    for (Node node : some) {
      Path file = node.folder().resolve("config.yaml");
      assertThat(file).content().contains(old);
      Files.writeString(
          file,
          Files.readString(file).replace(old, text.replace("HOME", node.folder().toString())));
    }
  }

  /** The first is on no member, and the second on the third node. The other nodes' do not run. */
  void usePoolers() throws IOException {
    String both =
        "port: %d, databases: [postgres], drain-timeout: 3s, max-pause: 25s, password-file: %s"
            .formatted(poolerPort, secret("console", "of-the-console"));
    edit(
        all,
        "  settings: {",
        """
          pgbouncer:
            members: {%1$s, include-file: HOME/primary.ini}
            remote:
              {%1$s, host: 127.0.0.1,
               repoint-command: [sh, -c, 'echo "postgres = host=$1 port=$2" >"$0"', %2$s/primary.ini, "{address}", "{port}"]}
          settings: {\
        """
            .formatted(both, nodes.folder()));
    poolers.add(new LoopbackPooler(nodes, nodes.folder(), "127.0.0.1", poolerPort));
    poolers.add(new LoopbackPooler(nodes, third.folder(), third.address(), poolerPort));
  }

  void startCluster() throws IOException {
    nodes.init(first).expect(0);
    nodes.initAtOnce(List.of(second, third)).forEach(result -> result.expect(0));
    nodes.sql(first, SqlWriter.PREPARATION);
    all.forEach(node -> agents.put(node, nodes.start(node, "agent")));
    awaitCandidates(first);
    poolers.forEach(pooler -> pooler.awaitServing(first));
  }

  /** The third node stays away. */
  void startPair() {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    List.of(first, second).forEach(node -> agents.put(node, nodes.start(node, "agent")));
    awaitCandidates(first);
  }

  /** Waits until every other node that was given an agent could take over. */
  void awaitCandidates(Node primary) {
    Eventually.holds(() ->
        assertThat(
                catchThrowable(() ->
                    assertThat(talk(primary).metric("ec2cluster_failover_candidates", ""))
                        .isEqualTo(agents.size() - 1)))
            .isNull());
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort).await("/primary", 200);
  }

  ToolRun agent(Node node) {
    return Optional.ofNullable(agents.get(node)).orElseThrow();
  }

  Node primary() {
    return all.stream()
        .filter(node -> nodes.primaryAddress().equals(Optional.of(node.address())))
        .findFirst()
        .orElseThrow();
  }

  List<String> ask(String sql) {
    return all.stream().map(node -> nodes.sql(node, sql)).toList();
  }

  /** With text as output. Unless it is given metadata, this is a laptop. */
  ToolResult inText(String... command) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--config",
                first.folder().resolve("config.yaml").toString(),
                "--cluster",
                "maindb"));
    words.addAll(List.of(command));
    try (Tool tool = new Tool(nodes.folder().resolve("laptop"), Map.of())) {
      return tool.run(words);
    }
  }
}
