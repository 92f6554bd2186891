package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Agents follow changed passwords under writes, and no server logs a failed login. */
@Tag("ci")
@Timeout(900)
class PostgresRotationIT {
  private static final String OPEN =
      "SELECT count(*) FROM pg_authid WHERE rolname = 'replicator_next' AND rolcanlogin";
  private static final String VERIFIER =
      "SELECT md5(rolpassword) FROM pg_authid WHERE rolname = '%s'";
  private static final String REFERENCE = "password: ssm:/members";

  private final PostgresNodes nodes =
      new PostgresNodes(BackEnd.local().failingOver(LoopbackPorts.free()));
  private final Map<Node, ToolRun> agents = new LinkedHashMap<>();

  PostgresRotationIT() throws IOException {}

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    nodes.close();
  }

  private void store(String name, String password) throws IOException {
    Path folder = Files.createDirectories(nodes.folder().resolve("cloud/ssm"));
    Files.move(
        Files.writeString(folder.resolve("new"), password),
        folder.resolve(name),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private static void edit(Node node, String old, String text) throws IOException {
    Path file = node.folder().resolve("config.yaml");
    assertThat(file).content().contains(old);
    Files.writeString(file, Files.readString(file).replace(old, text));
  }

  private void start(Node node) {
    nodes.awaitSuccess(node, "init");
    agents.put(node, nodes.start(node, "agent"));
  }

  private void die(Node node) {
    nodes.die(node, Objects.requireNonNull(agents.get(node)));
  }

  @Test
  void passwordsChangeWithANodeDownANewNodeAndATakeover() throws Exception {
    Path file = Files.writeString(nodes.folder().resolve("password"), password(1));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    store("members", password(1));
    store("app", password(1));
    Node first = node(11, "password-file: " + file);
    Node second = node(12, "password-file: " + file);
    Node third = node(13, "password-file: " + file);
    List<Node> three = List.of(first, second, third);
    three.forEach(this::start);
    nodes.sql(first, SqlWriter.PREPARATION);
    // The founder has tried its login before it made the role.
    List<String> before = failedLogins(three);

    Writers writers = new Writers(nodes, three);
    try (writers) {
      for (Node node : List.of(second, first, third)) {
        edit(node, "password-file: " + file, REFERENCE);
        nodes.awaitSuccess(node, "reload");
      }
      String members = nodes.sql(first, VERIFIER.formatted("replicator"));
      String app = nodes.sql(first, VERIFIER.formatted("app"));
      store("members", password(2));
      store("app", password(2));
      awaitChange(first, members);
      assertThat(nodes.sql(first, VERIFIER.formatted("app"))).isNotEqualTo(app);
      writers.finish();
    }
    writers.assertOnePrimary().assertNothingLost(first);
    assertThat(failedLogins(three)).isEqualTo(before);

    String members = nodes.sql(first, VERIFIER.formatted("replicator"));
    die(third);
    store("members", password(3));
    Node fourth = node(14, REFERENCE);
    start(fourth);
    assertThat(nodes.sql(first, OPEN)).isEqualTo("1");
    nodes.awaitSuccess(first, "failover");
    die(first);
    Eventually.holds(() ->
        assertThat(nodes.primaryAddress()).isPresent().isNotEqualTo(Optional.of(first.address())));
    Node primary = nodes.primaryAddress().equals(Optional.of(second.address())) ? second : fourth;
    assertThat(nodes.sql(primary, VERIFIER.formatted("replicator"))).isEqualTo(members);
    start(third);
    agents.put(first, nodes.start(first, "agent"));
    awaitChange(primary, members);

    List<Node> all = List.of(first, second, third, fourth);
    nodes.assertReplicates(primary, all.stream().filter(node -> !node.equals(primary)).toList());
    assertThat(failedLogins(all)).isEqualTo(before);
    assertThat(logsIn(primary, password(3))).isTrue();
    assertThat(logsIn(primary, password(2))).isFalse();
    assertThat(failedLogins(all)).hasSize(before.size() + 1);
  }

  private static String password(int number) {
    return number + ":\\ " + TestSecrets.MARK;
  }

  private Node node(int number, String password) throws IOException {
    Node node = nodes.node(number);
    edit(
        node,
        "  settings: {",
        "  " + password + "\n  users: {app: {password: \"ssm:/app\"}}\n  settings: {");
    edit(node, "agent: {", "agent: {tasks: {passwords refresh: 3s}, ");
    return node;
  }

  private void awaitChange(Node primary, String before) {
    Eventually.holds(() ->
        assertThat(
                nodes.sql(
                    primary,
                    "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND usename LIKE 'replicator%'"))
            .isEqualTo("" + (agents.size() - 1)));
    Eventually.holds(() ->
        assertThat(nodes.sql(primary, VERIFIER.formatted("replicator"))).isNotEqualTo(before));
    Eventually.holds(() -> assertThat(nodes.sql(primary, OPEN)).isEqualTo("0"));
  }

  private boolean logsIn(Node node, String password) {
    String url = "jdbc:postgresql://%s:%d/postgres".formatted(node.address(), nodes.port());
    try {
      DriverManager.getConnection(url, "replicator", password).close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }

  private static List<String> failedLogins(List<Node> some) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Node node : some) {
      Files.readAllLines(node.folder().resolve("data.log")).stream()
          .filter(line ->
              line.contains("FATAL")
                  && line.contains("\"replicator")
                  && !line.contains("could not connect"))
          .forEach(line -> lines.add(node.id() + " " + line));
    }
    return lines;
  }
}
