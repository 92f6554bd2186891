package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Planned work on two nodes with agents and real servers. */
@Tag("ci")
@Timeout(600)
class RedisMaintenanceIT {
  private final int agentPort = LoopbackPorts.free();
  private final RedisNodes nodes = new RedisNodes();
  private final Node first = nodes.failingOver(nodes.node(11), agentPort);
  private final Node second = nodes.failingOver(nodes.node(12), agentPort);
  private final List<Node> both = List.of(second, first);
  private final List<ToolRun> agents = new ArrayList<>();

  RedisMaintenanceIT() throws IOException {}

  @BeforeEach
  void startCluster() {
    nodes.run(first, "init").expect(0);
    nodes.run(second, "init").expect(0);
    both.forEach(node -> agents.add(nodes.start(node, "agent")));
    nodes.awaitSuccess(first, "failover");
    assertThat(nodes.ask(first, "SET", "kept", "yes")).isEqualTo("OK");
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (ToolRun agent : agents) {
      System.out.println(Files.readString(agent.errors()));
    }
    nodes.close();
  }

  private void set(String settings) throws IOException {
    for (Node node : both) {
      Path file = node.folder().resolve("config.yaml");
      Files.writeString(
          file,
          Files.readString(file).replaceFirst("(sync-delay: \"0\").*", "$1, " + settings + "}"));
    }
  }

  @Test
  void settingsAreReloadedOrRolledOutAndWrongOnesAreNot() throws IOException {
    set("maxclients: 77, databases: many");
    nodes.run(first, "reload").expect(2);
    nodes.run(first, "restart", "--all").expect(2);
    assertThat(nodes.ask(first, "INFO", "clients")).doesNotContain("maxclients:77");

    set("maxclients: 77, unixsocket: /missing/redis.sock");
    ProcessHandle primary = nodes.server(first).orElseThrow();
    assertThat(nodes.run(first, "restart", "--all").expect(5).text("message"))
        .contains("runs again with its earlier unixsocket");
    assertThat(primary.isAlive()).isTrue();
    nodes.assertReplicates(first, List.of(second));

    set("maxclients: 77, databases: 20, save: '', appendonly: 'no'");
    nodes.run(first, "reload").expect(0);
    assertThat(nodes.ask(first, "INFO", "clients")).contains("maxclients:77");
    assertThat(nodes.run(first, "restart", "--all", "--pending").expect(0).steps("done"))
        .containsSubsequence("restart i-12", "hand over");
    both.forEach(node -> assertThat(nodes.ask(node, "SELECT", "19")).isEqualTo("OK"));

    nodes.run(second, "restart").expect(0);
    nodes.assertReplicates(second, List.of(first));
    both.forEach(node -> assertThat(nodes.ask(node, "GET", "kept")).isEqualTo("yes"));
    nodes.awaitSuccess(second, "failover");
  }

  @Test
  void rollRestartsTheFormerPrimaryToo() throws IOException {
    for (Node node : both) {
      Path file = node.folder().resolve("config.yaml");
      Files.writeString(file, Files.readString(file).replace("dns:", "dns:\n  replica-ttl: 1s"));
    }
    List<ProcessHandle> before =
        both.stream().map(node -> nodes.server(node).orElseThrow()).toList();

    nodes.run(first, "restart", "--all").expect(0);

    assertThat(before).noneMatch(ProcessHandle::isAlive);
    nodes.assertReplicates(second, List.of(first));
  }

  @Test
  void aRemovedSettingWaitsForARestartAndTheLastMemberStaysInThePool() throws IOException {
    set("maxclients: 77");
    nodes.run(second, "reload").expect(0);
    set("timeout: 0");
    nodes.run(second, "reload").expect(0);
    assertThat(nodes.run(second, "status").output())
        .contains("i-12 waits for a restart: maxclients");
    assertThat(nodes.ask(second, "INFO", "clients")).contains("maxclients:77");

    assertThat(nodes.run(second, "restart", "--pending").expect(0).output())
        .contains("it stays in the replica pool");
    assertThat(nodes.ask(second, "INFO", "clients")).doesNotContain("maxclients:77");
    assertThat(nodes.run(second, "status").output()).doesNotContain("i-12 waits");
  }

  @Test
  void theAgentBringsBackAPrimaryWhoseRestartWasKilled() {
    List<String> steps = nodes.run(first, "restart", "--dry-run").expect(0).steps();
    nodes.killed(first, Moment.AFTER, steps.indexOf("stop redis"), "restart");
    Eventually.holds(() -> assertThat(nodes.ask(first, "GET", "kept")).isEqualTo("yes"));
    nodes.awaitSuccess(first, "restart", "--pending");
    nodes.assertReplicates(first, List.of(second));

    // As a stop leaves the server if it is killed after its first command.
    assertThat(nodes.ask(first, "CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("OK");
    nodes.killed(first, Moment.AFTER, steps.indexOf("note the stop"), "restart");
    Eventually.holds(() -> assertThat(nodes.ask(first, "SET", "kept", "again")).isEqualTo("OK"));
  }

  @Test
  void theRecipeChangesThePasswordWhileAClientWrites() throws IOException {
    try (RedisConnection writer =
        new RedisConnection(first.address(), nodes.port(), Duration.ofSeconds(10))) {
      both.forEach(node ->
          assertThat(nodes.ask(node, "ACL", "SETUSER", "default", ">a-new-one")).isEqualTo("OK"));
      Files.writeString(nodes.folder().resolve("password"), "a-new-one\n");
      for (Node node : both) {
        nodes.run(node, "reload").expect(0);
        assertThat(writer.ask("SET", "after", node.id())).isEqualTo("OK");
        nodes.run(second, "status").expect(0);
        nodes.awaitSuccess(first, "failover");
      }
    }
    both.forEach(node -> assertThat(nodes.ask(node, "PING")).startsWith("-"));
    nodes.die(first, agents.get(1));
    new AgentHttpClient(second.address(), agentPort).await("/primary", 200);
  }
}
