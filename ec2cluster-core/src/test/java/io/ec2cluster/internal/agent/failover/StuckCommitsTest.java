package io.ec2cluster.internal.agent.failover;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a primary without the table disconnects the clients whose commits wait. */
class StuckCommitsTest {
  private final NodeInMemory node;
  private final List<Duration> disconnections = new ArrayList<>();

  StuckCommitsTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsPrimary();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void whileNoReplicaConfirmsAnythingClientsAreDisconnectedAgainAndAgain()
      throws InterruptedException {
    node.server.unconfirmed = Map.of("i-2", 90L, "i-3", 95L);

    watchForTenSeconds(() -> {});

    assertThat(disconnections)
        .hasSizeGreaterThan(10)
        .first()
        .matches(first -> first.compareTo(ofSeconds(2)) <= 0);
  }

  @Test
  void theSameHoldsIfNoReplicaIsConnected() throws InterruptedException {
    node.server.followers = List.of();

    watchForTenSeconds(() -> {});

    assertThat(disconnections).isNotEmpty();
  }

  @Test
  void oneReplicaThatHasEverythingKeepsTheClients() throws InterruptedException {
    node.server.unconfirmed = Map.of("i-2", 90L);

    watchForTenSeconds(() -> {});

    assertThat(disconnections).isEmpty();
  }

  @Test
  void oneReplicaThatIsOnlyBehindKeepsTheClients() throws InterruptedException {
    watchForTenSeconds(
        () -> node.server.unconfirmed = Map.of("i-2", 90L, "i-3", node.time.nanos()));

    assertThat(disconnections).isEmpty();
  }

  private void watchForTenSeconds(Runnable eachRound) throws InterruptedException {
    long begun = node.time.nanos();
    node.server.whileDisconnecting =
        () -> disconnections.add(Duration.ofNanos(node.time.nanos() - begun));
    new StuckCommits(
            node.engine,
            () -> {
              eachRound.run();
              return node.time.nanos() - begun < ofSeconds(10).toNanos();
            },
            node.log)
        .watch();
  }
}
