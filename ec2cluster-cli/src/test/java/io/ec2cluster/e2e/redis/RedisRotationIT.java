package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.redis.internal.connection.SidePort;
import io.ec2cluster.testing.standin.PackagedServer;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Agents follow changed passwords under writes, and no server notes a failed login. */
@Tag("ci")
@Timeout(900)
class RedisRotationIT {
  private static final String REFERENCE = "password: ssm:/members";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final int agentPort = LoopbackPorts.free();
  private final RedisNodes nodes = new RedisNodes();
  private final String file = "password-file: " + nodes.folder().resolve("password");
  private final Map<Node, ToolRun> agents = new LinkedHashMap<>();

  /** Former primaries, which listen at their side port. */
  private final Set<Node> closed = new HashSet<>();

  RedisRotationIT() throws IOException {}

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
    store("members", RedisConnection.PASSWORD);
    store("app", password(1));
    Node first = node(11, file);
    Node second = node(12, file);
    Node third = node(13, file);
    List<Node> three = List.of(first, second, third);
    three.forEach(this::start);

    try (RedisConnection writer = new RedisConnection(first.address(), nodes.port(), TIMEOUT)) {
      for (Node node : List.of(second, first, third)) {
        edit(node, file, REFERENCE);
        nodes.awaitSuccess(node, "reload");
      }
      store("members", password(2));
      store("app", password(2));
      Eventually.holds(() -> {
        assertThat(write(writer)).isEqualTo("OK");
        three.forEach(node -> assertAccepts(node, 2));
      });
    }
    for (Node node : three) {
      assertThat(ask(node, "ACL", "GETUSER", "app")).contains(hash(2)).doesNotContain(hash(1));
      assertThat(ask(node, "ACL", "LOG")).isEmpty();
    }

    die(third);
    store("members", password(3));
    Node fourth = node(14, REFERENCE);
    start(fourth);
    nodes.awaitSuccess(first, "failover");
    assertThat(ask(first, "ACL", "LOG")).isEmpty();
    die(first);
    closed.add(first);
    Eventually.holds(
        () -> assertThat(ask(second, "ROLE") + ask(fourth, "ROLE")).contains("master"));
    assertAccepts(second, 2, 3);
    start(third);
    agents.put(first, nodes.start(first, "agent"));

    List<Node> all = List.of(first, second, third, fourth);
    Eventually.holds(
        () -> assertThat(ask(second, "INFO") + ask(fourth, "INFO")).contains("connected_slaves:3"));
    Eventually.holds(() -> all.forEach(node -> assertAccepts(node, 3)));
    all.forEach(node -> assertThat(ask(node, "ACL", "LOG")).as(node.id()).isEmpty());
    assertThat(nodes.ask(first, "PING")).startsWith("-");
    assertThat(ask(first, "ACL", "LOG")).contains("auth");
  }

  @Test
  void nodeThatHasLeftAndMissedAChangeComesBack() throws IOException {
    store("members", password(1));
    store("app", password(1));
    Node first = node(11, REFERENCE);
    Node second = node(12, REFERENCE);
    nodes.run(first, "init").expect(0);
    nodes.run(second, "init").expect(0);
    nodes.run(second, "leave", "--allow-empty", "--deadline", "1s").expect(0);

    store("members", password(2));
    nodes.run(first, "redis", "passwords", "refresh").expect(0);
    assertAccepts(first, 2);
    nodes.run(second, "init").expect(0);
    nodes.run(second, "redis", "passwords", "refresh").expect(0);

    assertAccepts(second, 2);
    assertThat(ask(second, "INFO")).contains("master_link_status:up");
    assertThat(nodes.run(first, "redis", "passwords", "refresh").expect(0).steps("done")).isEmpty();
  }

  private static String write(RedisConnection writer) {
    try {
      return writer.ask("SET", "key", "value");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static String password(int number) {
    return number + " \"" + TestSecrets.MARK;
  }

  private static String hash(int number) {
    return Hashing.sha256().hashString(password(number), StandardCharsets.UTF_8).toString();
  }

  private void assertAccepts(Node node, int... numbers) {
    String answer = ask(node, "ACL", "GETUSER", "default");
    assertThat(answer.lines().filter(line -> line.matches("[0-9a-f]{64}")))
        .as("%s: %s", node.id(), answer)
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(numbers).mapToObj(RedisRotationIT::hash).toList());
  }

  /** As a user of the test's own, whose logins do not depend on the change. */
  private String ask(Node node, String... command) {
    List<String> words =
        new ArrayList<>(
            List.of(
                PackagedServer.REDIS.program("redis-cli").toString(),
                "-h",
                node.address(),
                "-p",
                "" + (closed.contains(node) ? SidePort.of(nodes.port()) : nodes.port()),
                "--user",
                "watcher"));
    words.addAll(List.of(command));
    ProcessBuilder cli = new ProcessBuilder(words).redirectErrorStream(true);
    cli.environment().put("REDISCLI_AUTH", RedisConnection.PASSWORD);
    try {
      return new String(cli.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
          .strip();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private Node node(int number, String password) throws IOException {
    Node node = nodes.failingOver(nodes.node(number), agentPort);
    edit(
        node,
        file,
        password
            + "\n  users: {app: {password: \"ssm:/app\"}, watcher: {rules: +@all, password-file: "
            + nodes.folder().resolve("./password")
            + "}}");
    edit(node, "agent: {", "agent: {tasks: {passwords refresh: 3s}, ");
    return node;
  }
}
