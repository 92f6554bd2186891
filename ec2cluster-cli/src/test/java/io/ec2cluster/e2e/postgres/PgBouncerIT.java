package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.SilentRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes with agents, a PgBouncer on the second and one elsewhere, and silent connections. */
@Tag("ci")
@Timeout(600)
class PgBouncerIT {
  private static final String SLEEPERS =
      "FROM pg_stat_activity WHERE usename = 'writer' AND wait_event = 'PgSleep'";
  private static final String ENTRY =
      "; ours\r\npostgres = host=%s port=%d pool_mode=%s connect_query='SELECT ''host=a'''\r\n";

  private final int agentPort = LoopbackPorts.free();
  private final int poolerPort = LoopbackPorts.free();
  private final PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
  private final Node first = nodes.node(11);
  private final Node second = nodes.node(12);
  private final Path memberFile = second.folder().resolve("primary.ini");
  private final Path remoteFile = nodes.folder().resolve("primary.ini");
  private final List<ToolRun> agents = new ArrayList<>();
  private final LoopbackPooler member;
  private final LoopbackPooler remote;

  PgBouncerIT() throws IOException {
    Path password = Files.writeString(nodes.folder().resolve("console"), "of-the-console\n");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
    String both =
        "port: %d, databases: [postgres], password-file: %s".formatted(poolerPort, password);
    for (Node node : List.of(first, second)) {
      Path file = node.folder().resolve("config.yaml");
      String poolers =
          """
            pgbouncer:
              members: {%1$s, include-file: %2$s/primary.ini}
              remote:
                {%1$s, host: 127.0.0.1,
                 repoint-command: [sh, -c, 'echo "postgres = host=$1 port=$2" >"$0"', %3$s, "{address}", "{port}"]}
            settings: {\
          """
              .formatted(both, node.folder(), remoteFile);
      Files.writeString(file, Files.readString(file).replace("  settings: {", poolers));
    }
    member = new LoopbackPooler(nodes, second.folder(), second.address(), poolerPort);
    remote = new LoopbackPooler(nodes, nodes.folder(), "127.0.0.1", poolerPort);
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (ToolRun agent : agents) {
      System.out.println(Files.readString(agent.errors()));
    }
    member.close();
    remote.close();
    nodes.close();
  }

  @Test
  void onlyConnectionsToAFormerPrimaryAreClosedAndNothingStaysPaused() throws IOException {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.sql(first, SqlWriter.PREPARATION);

    ToolRun agent = aTakeoverClosesSilentConnections();
    agent = aRestartedAgentClosesThoseThatOutlastedAReload(agent);
    aRestartedAgentEndsOnlyItsOwnPause(agent);
  }

  private ToolRun aTakeoverClosesSilentConnections() throws IOException {
    try (SilentRelay relay = new SilentRelay(first.address(), nodes.port())) {
      Process session = sleepThrough(relay, member, memberFile, "session");
      Process transaction = sleepThrough(relay, remote, remoteFile, "transaction");
      nodes.awaitSql(first, "SELECT count(*) " + SLEEPERS, "2");
      ToolRun old = startAgent(first);
      ToolRun agent = startAgent(second);
      member.awaitServing(first);
      remote.awaitServing(first);
      AgentHttpClient primary =
          new AgentHttpClient(first.address(), agentPort).await("/primary", 200);
      Eventually.holds(() ->
          assertThatCode(() ->
                  assertThat(primary.metric("ec2cluster_failover_candidates", "")).isEqualTo(1))
              .doesNotThrowAnyException());

      assertThat(List.of(session, transaction))
          .as("clients of the primary")
          .allMatch(Process::isAlive);

      relay.silence();
      nodes.die(first, old);

      member.awaitServing(second);
      remote.awaitServing(second);
      Eventually.holds(() -> assertThat(List.of(session, transaction)).noneMatch(Process::isAlive));
      assertThat(member.console("SHOW SERVERS") + remote.console("SHOW SERVERS"))
          .doesNotContain("|" + relay.port() + "|");
      assertThat(Files.readString(memberFile))
          .isEqualTo(ENTRY.formatted(second.address(), nodes.port(), "session"));
      return agent;
    }
  }

  private ToolRun aRestartedAgentClosesThoseThatOutlastedAReload(ToolRun agent) throws IOException {
    new AgentHttpClient(second.address(), agentPort).await("/primary", 200);
    Eventually.holds(() -> assertThat(nodes.primaryAddress()).contains(second.address()));
    kill(agent);
    try (SilentRelay relay = new SilentRelay(second.address(), nodes.port())) {
      Process stuck = sleepThrough(relay, remote, remoteFile, "transaction");
      nodes.awaitSql(second, "SELECT count(*) " + SLEEPERS, "1");
      relay.silence();
      nodes.sql(second, "SELECT pg_terminate_backend(pid) " + SLEEPERS);
      nodes.awaitSql(second, "SELECT count(*) " + SLEEPERS, "0");
      Files.writeString(remoteFile, ENTRY.formatted(second.address(), nodes.port(), "transaction"));
      remote.console("RELOAD");
      Process healthy = member.sleep(600);
      nodes.awaitSql(second, "SELECT count(*) " + SLEEPERS, "1");
      member.console("RECONNECT");
      assertThat(stuck.isAlive()).isTrue();

      ToolRun restarted = startAgent(second);

      Eventually.holds(() -> assertThat(stuck.isAlive()).isFalse());
      remote.awaitServing(second);
      assertThat(healthy.isAlive()).isTrue();
      return restarted;
    }
  }

  /** As if it had died right after its KILL, while an operator has stopped the other database. */
  private void aRestartedAgentEndsOnlyItsOwnPause(ToolRun agent) throws IOException {
    kill(agent);
    Path note =
        second
            .folder()
            .resolve("state/maindb-" + second.id() + "-pgbouncer-remote-127.0.0.1.resume");
    Files.writeString(note, "");
    remote.console("KILL postgres");
    member.console("KILL postgres");
    assertThat(remote.isPaused()).isTrue();

    startAgent(second);

    remote.awaitServing(second);
    Eventually.holds(() -> assertThat(note).doesNotExist());
    assertThat(member.isPaused()).isTrue();
  }

  private Process sleepThrough(SilentRelay relay, LoopbackPooler pooler, Path file, String mode)
      throws IOException {
    Files.writeString(file, ENTRY.formatted("127.0.0.1", relay.port(), mode));
    Eventually.holds(() -> {
      pooler.console("RELOAD");
      assertThat(pooler.entry()).contains("|" + relay.port() + "|");
    });
    return pooler.sleep(600);
  }

  private ToolRun startAgent(Node node) {
    ToolRun agent = nodes.start(node, "agent");
    agents.add(agent);
    return agent;
  }

  private static void kill(ToolRun agent) {
    agent.process().destroyForcibly().onExit().join();
  }
}
