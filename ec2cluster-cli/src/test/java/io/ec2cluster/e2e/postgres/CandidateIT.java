package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica that is named as a candidate takes over, and one that could not is not named. */
@Tag("ci")
@Timeout(400)
class CandidateIT {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;
  private static final int DEGRADED = 10;
  private static final String FILL = "cat /dev/zero >\"$0/rest\"; true";

  private final int agentPort = LoopbackPorts.free();
  private final List<Path> mounts = new ArrayList<>();
  private final List<Connection> sessions = new ArrayList<>();

  @Test
  void fullDisksAreReportedAndOnlyThoseThatAPromotionNeedsPreventIt() throws Exception {
    BackEnd backEnd =
        BackEnd.local()
            .failingOver(agentPort)
            .with("", "hooks: {after-publish: [touch, FOLDER/published-NUMBER]}");
    try (PostgresNodes nodes = new PostgresNodes(backEnd)) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      Path state = second.folder().resolve("state");
      Path temporary = second.folder().resolve("tmp");
      try {
        mount(second.folder(), "size=200m,nr_inodes=3000");
        mount(state, "size=1m");
        mount(temporary, "size=2m");
        nodes.environment(second, Map.of("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + temporary));
        start(nodes, List.of(first, second));

        fullDataDisk(nodes, first, second);
        assertThat(SmallDisk.shell("mount -o remount,ro \"$0\"", state)).isTrue();
        assertThat(agent(second).await("/failover", UNAVAILABLE).get("/failover").body())
            .contains(state + " is read-only");
        assertThat(SmallDisk.shell("mount -o remount,rw \"$0\"", state)).isTrue();
        assertThat(SmallDisk.shell(FILL, state) && SmallDisk.shell(FILL, temporary)).isTrue();
        agent(second).await("/failover", OK);
        nodes.awaitSuccess(first, "failover");
        nodes.kill(first);

        agent(second).await("/primary", OK);
        agent(second).awaitMetric("ec2cluster_role_record_owned", "", 1);
        agent(second).awaitGrowth("ec2cluster_heartbeats_total", "done", 6);
        assertThat(nodes.folder().resolve("published-12")).exists();
        nodes.sql(second, "CREATE TABLE later ()");
      } finally {
        nodes.stop(second.data(), "QUIT");
        for (Path mount : mounts) {
          assertThat(SmallDisk.shell("umount --lazy \"$0\"", mount)).isTrue();
        }
      }
    }
  }

  private void fullDataDisk(PostgresNodes nodes, Node primary, Node replica) throws Exception {
    // The copy ends with its WAL file, so the first write takes 16 MiB of the room.
    nodes.assertReplicates(primary, List.of(replica));
    String room = "$(($(stat -f -c '%a * %S' \"$0\") - 30000000))";
    assertThat(SmallDisk.shell("fallocate -l " + room + " \"$0/rest\"", replica.data())).isTrue();
    agent(replica).awaitMetric("ec2cluster_disk_low", replica.data().toString(), 1);
    assertThat(nodes.status(primary).expect(0).output())
        .contains("on i-12 the disk of " + replica.data() + " is nearly full");
    Eventually.holds(() -> assertThat(page(primary)).contains("is nearly full"));
    Files.delete(replica.data().resolve("rest"));

    // Not to the last one, which the server would not survive.
    String files = "cd \"$0\" && mkdir rest && seq -f rest/%g $(($(stat -f -c %d .) - 10))";
    assertThat(SmallDisk.shell(files + " | xargs touch", replica.data())).isTrue();
    agent(replica).await("/failover", UNAVAILABLE);
    assertThat(nodes.run(primary, "failover").expect(DEGRADED).output())
        .contains("cannot take over: the disk of " + replica.data() + " is full");
    assertThat(nodes.status(primary).expect(DEGRADED).output())
        .contains("on i-12 the disk of " + replica.data() + " is full: it has no inodes left");
    ToolResult handover = nodes.run(primary, "handover");
    assertThat(handover.exitCode()).isNotZero();
    assertThat(handover.toString()).contains("i-12 cannot become the primary, because the disk");
    assertThat(nodes.primaryAddress()).contains(primary.address());
    assertThat(SmallDisk.shell("rm -r \"$0/rest\"", replica.data())).isTrue();
    agent(replica).await("/failover", OK);
  }

  @Test
  void aFullPrimaryStaysAndReadersHoldUpNeitherItsSuccessorNorItsCommits() throws Exception {
    BackEnd backEnd =
        BackEnd.local()
            .failingOver(agentPort)
            .with("", "synchronous: {replicas: 1, strict: true}")
            .setting("max_connections", "20")
            .setting("max_standby_streaming_delay", "-1");
    try (PostgresNodes nodes = new PostgresNodes(backEnd)) {
      List<Node> all = List.of(nodes.node(11), nodes.node(12), nodes.node(13));
      Node first = all.get(0);
      ToolRun firstAgent = start(nodes, all).get(0);
      agent(first).awaitMetric("ec2cluster_failover_candidates", "", 2);
      nodes.sql(first, SqlWriter.PREPARATION);
      nodes.sql(first, "CREATE TABLE report (); GRANT ALL ON report TO writer");
      try {
        for (Node replica : all.subList(1, 3)) {
          nodes.awaitSql(replica, "SELECT count(*) FROM report", "0");
          run(nodes, replica, "BEGIN; SELECT FROM report");
        }
        nodes.sql(first, "ALTER TABLE report ADD x int");
        useConnectionsUp(nodes, first);
        agent(first).awaitGrowth("ec2cluster_heartbeats_total", "done", 5);
        assertThat(sessions.get(sessions.size() - 1).isValid(5)).isTrue();
        // It must not come back as the replica that confirms the commits.
        firstAgent.process().destroyForcibly();
        nodes.kill(first);

        try (SqlWriter writer =
            nodes.writer("next", () -> nodes.primaryAddress().filter(at -> !at.endsWith(".11")))) {
          writer.awaitProgress();
        }
        assertThat(sessions.get(0).isValid(5)).isFalse();
        assertThat(sessions.get(1).isValid(5)).isFalse();
      } finally {
        for (Connection session : sessions) {
          session.close();
        }
      }
    }
  }

  private void useConnectionsUp(PostgresNodes nodes, Node node) {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 20; i++) {
                run(nodes, node, "SELECT");
              }
            })
        .hasMessageContaining("connection slots");
  }

  private void run(PostgresNodes nodes, Node node, String sql) throws SQLException {
    String url = "jdbc:postgresql://%s:%d/postgres".formatted(node.address(), nodes.port());
    Connection session = DriverManager.getConnection(url, "writer", "writer");
    sessions.add(session);
    try (Statement statement = session.createStatement()) {
      statement.execute(sql);
    }
  }

  private static List<ToolRun> start(PostgresNodes nodes, List<Node> all) {
    all.forEach(node -> nodes.init(node).expect(0));
    List<ToolRun> agents = all.stream().map(node -> nodes.start(node, "agent")).toList();
    nodes.awaitSuccess(all.get(0), "failover");
    return agents;
  }

  private String page(Node node) {
    try {
      return agent(node).get("/overview").body();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private AgentHttpClient agent(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }

  /** Puts a folder onto a disk of its own, with what it holds. */
  private void mount(Path folder, String options) throws IOException, InterruptedException {
    Files.createDirectories(folder);
    assumeTrue(SmallDisk.mount(folder, options), "only root may mount a small disk");
    mounts.add(0, folder);
  }
}
