package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.collect.ObjectArrays;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.RowWriter;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;

/** Nodes of an earlier major version, with agents. */
abstract class MajorUpgradeScenario {
  static final String VERSION = "SELECT current_setting('server_version_num')::int / 10000";
  static final String ROWS = BackedUpNodes.ROWS;
  static final String ACCEPT = BackedUpNodes.ACCEPT;
  static final String OLD = CondaPostgres.EARLIER.version();
  static final String NEW = PostgresNodes.bin("postgres").toString().replaceAll("\\D", "");

  final int agentPort = LoopbackPorts.free();
  final PostgresNodes nodes;
  final Node first;
  final Node second;
  final Node third;
  final Map<Node, ToolRun> agents = new LinkedHashMap<>();

  MajorUpgradeScenario() throws IOException {
    nodes =
        new PostgresNodes(
            BackEnd.local()
                .failingOver(agentPort)
                .with("bin-directory: " + CondaPostgres.EARLIER.bin(), ""));
    first = nodes.node(11);
    second = nodes.node(12);
    third = nodes.node(13);
    edit("  settle: 1h", "  settle: 1h\n  replica-ttl: 1s");
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    nodes.close();
  }

  final void edit(String old, String text) throws IOException {
    MaintenanceScenario.edit(List.of(first, second, third), old, text);
  }

  void useBackups() throws IOException {
    Path repository = Files.createDirectory(nodes.folder().resolve("backups"));
    BackedUpNodes.permit(repository, "rwxrwxrwx");
    edit("failover: automatic", "failover: automatic\nbackup: {to: " + repository + "}");
  }

  /** Starts the first node as the primary, with the row 1, and these as its replicas. */
  void start(Node... replicas) {
    nodes.init(first).expect(0);
    nodes.sql(first, SqlWriter.PREPARATION + "; CREATE TABLE kept AS SELECT 1 AS x");
    startAgent(first);
    for (Node replica : replicas) {
      nodes.init(replica).expect(0);
      startAgent(replica);
    }
    awaitCandidates(first, replicas.length);
  }

  void startAgent(Node node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  void awaitCandidates(Node primary, int count) {
    Eventually.holds(() ->
        assertThatCode(() ->
                assertThat(
                        new AgentHttpClient(primary.address(), agentPort)
                            .await("/primary", 200)
                            .metric("ec2cluster_failover_candidates", ""))
                    .isEqualTo(count))
            .doesNotThrowAnyException());
  }

  static String[] command(String... options) {
    return ObjectArrays.concat(new String[] {"postgres", "upgrade-major"}, options, String.class);
  }

  ToolResult upgrade(Node node, String... options) {
    return nodes.run(node, command(options));
  }

  static String versionOfFiles(Node node) throws IOException {
    return Files.readString(node.data().resolve("PG_VERSION")).strip();
  }

  Object inodeOf(Node node, String table) throws IOException {
    String file = nodes.sql(node, "SELECT pg_relation_filepath('" + table + "')");
    return Files.getAttribute(node.data().resolve(file), "unix:ino");
  }

  /** Runs the command on the first node, and kills it after a step. */
  void killAfter(String step, String... options) {
    List<String> steps =
        upgrade(first, ObjectArrays.concat(options, "--dry-run")).expect(0).steps();
    assertThat(steps).contains(step);
    nodes.killed(first, Moment.AFTER, steps.indexOf(step), command(options)).expect(137);
  }

  void assertHasAll(Node node, RowWriter writer) {
    assertThat(nodes.sql(node, "SELECT id FROM written").lines().map(Long::valueOf))
        .containsAll(writer.acknowledged().stream().map(RowWriter.Acknowledged::id).toList());
  }

  ToolRun agentOf(Node node) {
    return Objects.requireNonNull(agents.get(node));
  }
}
