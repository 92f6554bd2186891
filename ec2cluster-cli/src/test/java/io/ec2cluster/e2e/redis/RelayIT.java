package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients whose DNS is late come to a former primary whose agent runs. */
@Tag("ci")
@Timeout(300)
class RelayIT {
  private static final String APPLICATION = "127.0.0.99";

  private final RedisNodes nodes = new RedisNodes();
  private final Node former = nodes.node(11);
  private final Node successor = nodes.node(12);
  private final List<ToolRun> agents = new ArrayList<>();

  RelayIT() throws IOException {}

  @AfterEach
  void stopCluster() throws IOException {
    nodes.close();
  }

  @Test
  void lateClientReachesThePrimaryAndMembersReachTheServer() throws IOException {
    handOver("1h");

    try (RedisConnection late = connectFrom(APPLICATION)) {
      assertThat(late.ask("INCR", "n")).isEqualTo("1");
      assertThat(nodes.ask(successor, "GET", "n")).isEqualTo("1");
    }
    for (String member : List.of(successor.address(), former.address(), "127.0.0.1")) {
      assertThatThrownBy(() -> connectFrom(member).close(), "from %s", member)
          .isInstanceOfAny(EOFException.class, SocketException.class);
    }
    nodes.awaitSuccess(successor, "status");
    nodes.awaitSuccess(successor, "failover");

    nodes.die(successor, agents.getLast());

    Eventually.holds(() -> assertThat(nodes.isPrimary(former)).isTrue());
    Eventually.holds(
        () -> assertThatCode(() -> connectFrom("127.0.0.1").close()).doesNotThrowAnyException());
    assertThat(nodes.ask(former, "INCR", "n")).isEqualTo("2");
  }

  @Test
  void serverGetsItsPortBackOnceDnsHasSettled() throws IOException {
    handOver("1s");
    try (RedisConnection late = connectFrom(APPLICATION)) {
      assertThat(late.ask("INCR", "n")).isEqualTo("1");

      agents.getFirst().awaitOutput("this former primary admits clients again");

      Eventually.holds(
          () -> assertThatThrownBy(() -> late.ask("PING")).isInstanceOf(IOException.class));
    }
    try (RedisConnection reader = connectFrom(APPLICATION)) {
      assertThat(reader.ask("INFO", "replication")).contains("role:slave");
    }
  }

  @Test
  void portRefusesWithoutAPrimary() throws IOException {
    handOver("1h");
    nodes.run(successor, "failover", "pause").expect(0);
    connectFrom(APPLICATION).close();

    nodes.die(successor, agents.getLast());

    Eventually.holds(() ->
        assertThatThrownBy(() -> connectFrom(APPLICATION).close())
            .isInstanceOf(ConnectException.class));
    assertThat(nodes.isPrimary(former)).isFalse();
  }

  private void handOver(String settle) throws IOException {
    int agentPort = LoopbackPorts.free();
    for (Node node : List.of(former, successor)) {
      Path file = nodes.failingOver(node, agentPort).folder().resolve("config.yaml");
      Files.writeString(
          file,
          Files.readString(file).replace("dns:", "dns:\n  primary-ttl: 1s\n  settle: " + settle));
      nodes.run(node, "init").expect(0);
      agents.add(nodes.start(node, "agent"));
    }
    nodes.awaitSuccess(successor, "failover");
    nodes.run(former, "handover").expect(0);
  }

  private RedisConnection connectFrom(String address) throws IOException {
    return new RedisConnection(
        new InetSocketAddress(address, 0), former.address(), nodes.port(), Duration.ofSeconds(10));
  }
}
