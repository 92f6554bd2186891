package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.redis.internal.connection.SidePort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients connect to a former primary, whose agent starts only afterwards. */
@Tag("ci")
@Timeout(300)
class StrandedClientsIT {
  private RedisNodes nodes;
  private Node former;

  @BeforeEach
  void replaceThePrimary() throws IOException {
    nodes = new RedisNodes();
    former = nodes.node(11);
    Node successor = nodes.node(12);
    edit(
        "dns:",
        "agent: {listen: \"%s:%d\", tasks: {pool check: 0s}}\ndns:\n  primary-ttl: 1s\n  settle: 1h"
            .formatted(former.address(), LoopbackPorts.free()));
    nodes.run(former, "init").expect(0);
    nodes.run(successor, "init").expect(0);
    nodes.stop(former);
    nodes.run(successor, "promote").expect(0);
  }

  @AfterEach
  void stopCluster() throws IOException {
    nodes.close();
  }

  @Test
  void agentOpensTheServerOnceDnsHasSettled() throws IOException {
    nodes.run(former, "rejoin").expect(0);
    edit("settle: 1h", "settle: 1s");
    assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);

    nodes.start(former, "agent").awaitOutput("this former primary admits clients again");

    try (RedisConnection reader = connect()) {
      assertThat(reader.ask("PING")).isEqualTo("PONG");
    }
  }

  @Test
  void agentDisconnectsAWriterAtOnce() throws IOException {
    rejoinOpen();
    try (RedisConnection writer = connect();
        RedisConnection reader = connect()) {
      nodes.start(former, "agent");

      awaitDisconnection(writer, "INCR", "n");

      assertThat(reader.ask("PING")).isEqualTo("PONG");
    }
  }

  @Test
  void writeInAScriptCostsAReaderOneConnection() throws IOException, InterruptedException {
    rejoinOpen();
    String[] script = {"EVAL", "return redis.call('INCR', 'n')", "0"};
    try (RedisConnection writer = connect()) {
      nodes.start(former, "agent");
      awaitDisconnection(writer, script);
    }

    try (RedisConnection writer = connect();
        RedisConnection reader = connect()) {
      for (int second = 0; second < 8; second++) {
        writer.ask(script);
        TimeUnit.SECONDS.sleep(1);
      }
      assertThat(reader.ask("PING")).isEqualTo("PONG");
    }
  }

  @Test
  void clientThatHasNotWrittenYetIsDisconnectedOnceDnsHasSettled() throws IOException {
    rejoinOpen();
    edit("settle: 1h", "settle: 1s");
    try (RedisConnection quiet = connect()) {
      nodes.start(former, "agent");

      awaitDisconnection(quiet, "PING");
    }

    try (RedisConnection evenLater = connect();
        RedisConnection reader = connect()) {
      awaitDisconnection(evenLater, "EVAL", "return redis.call('INCR', 'n')", "0");
      assertThat(reader.ask("PING")).isEqualTo("PONG");
    }
  }

  /** The server cannot be closed while another program has its side port. */
  private void rejoinOpen() throws IOException {
    try (ServerSocket other =
        new ServerSocket(SidePort.of(nodes.port()), 1, InetAddress.getByName(former.address()))) {
      assertThat(nodes.run(former, "rejoin").expect(0).toString())
          .contains(other.getLocalPort() + " is in use");
    }
  }

  private void edit(String old, String text) throws IOException {
    Path file = former.folder().resolve("config.yaml");
    Files.writeString(file, Files.readString(file).replace(old, text));
  }

  private RedisConnection connect() throws IOException {
    return new RedisConnection(former.address(), nodes.port(), Duration.ofMinutes(2));
  }

  private static void awaitDisconnection(RedisConnection client, String... command) {
    Eventually.holds(
        () -> assertThatThrownBy(() -> client.ask(command)).isInstanceOf(IOException.class));
  }
}
