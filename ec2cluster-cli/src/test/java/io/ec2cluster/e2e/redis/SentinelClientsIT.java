package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.e2e.clients.OwnNetwork;
import io.ec2cluster.e2e.clients.Programs;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/**
 * Sentinel's clients, with their default settings, do the same with the agents as with Sentinel.
 * Each test has a thread of its own, which it moves into a new network namespace.
 */
@Tag("ci")
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
class SentinelClientsIT {
  /** Longer than the clients' own timeouts, and than TCP's longest pause between two tries. */
  private static final Duration PATIENCE = Duration.ofSeconds(150);

  /** Those "by address" were given only the first node's, and have to learn of the others. */
  private static final List<String> WATCHFUL =
      List.of(
          "jedis",
          "lettuce-master-replica",
          "redisson",
          "redisson-by-address",
          "redis-py",
          "ioredis-detector-by-address",
          "node-redis",
          "node-redis-by-address",
          "go-redis");

  /** These neither subscribe nor close a silent connection. */
  private static final List<String> WAITING_FOR_TCP = List.of("lettuce", "ioredis");

  private static final List<String> ALL =
      Stream.concat(WATCHFUL.stream(), WAITING_FOR_TCP.stream()).toList();

  private final RedisNodes nodes;
  private final Tool processes;

  SentinelClientsIT() throws IOException {
    nodes = new RedisNodes();
    processes = new Tool(nodes.folder(), Map.of());
  }

  @AfterEach
  void stopAll() throws IOException {
    processes.close();
    nodes.close();
  }

  @Test
  void followTheAgents() throws Exception {
    follow(new AgentsAsSentinels(nodes));
  }

  @Test
  void followRealSentinels() throws Exception {
    assumeTrue(Sample.EXHAUSTIVE, "only other versions of the clients or of Redis change this");
    follow(new RealSentinels(nodes, processes));
  }

  private void follow(SentinelCluster cluster) throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root may make namespaces");
    SentinelApplications applications = new SentinelApplications(processes, nodes.folder());
    OwnNetwork.enter();
    try {
      Node first = nodes.node(11);
      List<Node> replicas = List.of(nodes.node(12), nodes.node(13));
      found(cluster, applications, first, replicas);
      List<Node> survivors = loseMachine(cluster, applications, first, replicas);
      replaceAll(cluster, applications, survivors.get(0), survivors.get(1));
    } catch (AssertionError failure) {
      failure.addSuppressed(new AssertionError("the clients said:\n" + applications.output()));
      throw failure;
    }
  }

  private void found(
      SentinelCluster cluster, SentinelApplications applications, Node first, List<Node> replicas)
      throws Exception {
    cluster.start(first, first);
    for (Node replica : replicas) {
      cluster.start(replica, first);
    }
    cluster.awaitReady(first, replicas);
    applications.pointNamesAt(first, replicas.get(0));
    applications.start(first);
    awaitWrites("the start", first, ALL);
  }

  /** Returns the new primary and its replica. */
  private List<Node> loseMachine(
      SentinelCluster cluster, SentinelApplications applications, Node dead, List<Node> others)
      throws Exception {
    OwnNetwork.silence(dead.address());
    cluster.kill(dead);
    Eventually.holds(() -> assertThat(others).anyMatch(nodes::isPrimary));
    Node primary = others.stream().filter(nodes::isPrimary).findFirst().orElseThrow();
    Node replica = others.get(1 - others.indexOf(primary));
    applications.pointNamesAt(primary, replica);

    clear(primary, WAITING_FOR_TCP);
    awaitWrites("the takeover", primary, WATCHFUL);
    assertThat(WAITING_FOR_TCP).allMatch(key -> nodes.ask(primary, "GET", key).equals("not yet"));
    // With the default of 15 retries TCP gives up after a quarter of an hour (tcp(7)).
    Programs.shell("echo 5 >/proc/sys/net/ipv4/tcp_retries2");
    awaitWrites("TCP's shorter patience", primary, WAITING_FOR_TCP);
    Programs.shell("echo 15 >/proc/sys/net/ipv4/tcp_retries2");
    Eventually.holds(
        () -> assertThat(nodes.ask(primary, "GET", "replicas")).isEqualTo(replica.address()));
    return List.of(primary, replica);
  }

  private void replaceAll(
      SentinelCluster cluster, SentinelApplications applications, Node primary, Node replica)
      throws Exception {
    Node fourth = nodes.node(14);
    Node fifth = nodes.node(15);
    cluster.start(fourth, primary);
    cluster.start(fifth, primary);
    cluster.awaitReady(primary, List.of(replica, fourth, fifth));
    cluster.handOver(primary, fourth);
    applications.pointNamesAt(fourth, fifth);
    awaitWrites("the handover", fourth, ALL);

    cluster.awaitReady(fourth, List.of(primary, replica, fifth));
    for (Node old : List.of(primary, replica)) {
      cluster.retire(old);
      OwnNetwork.silence(old.address());
    }
    cluster.restartSentinels(List.of(fifth, fourth));
    cluster.awaitReady(fourth, List.of(fifth));
    // Only a client that has found a new node's Sentinel can follow this one.
    cluster.handOver(fourth, fifth);
    applications.pointNamesAt(fifth, fourth);
    awaitWrites("the replacement", fifth, ALL);
  }

  /** Each client writes its key anew on this server. */
  private void awaitWrites(String after, Node primary, List<String> clients)
      throws InterruptedException {
    clear(primary, clients);
    long start = System.nanoTime();
    List<String> missing = new ArrayList<>(clients);
    while (!missing.isEmpty()) {
      TimeUnit.SECONDS.sleep(1);
      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      if (missing.removeIf(key -> nodes.ask(primary, "GET", key).equals("wrote"))) {
        System.out.printf("%d s after %s, missing: %s%n", waited.toSeconds(), after, missing);
      }
      assertThat(waited).as("the wait for %s after %s", missing, after).isLessThan(PATIENCE);
    }
  }

  private void clear(Node primary, List<String> keys) {
    for (String key : keys) {
      Eventually.holds(() -> assertThat(nodes.ask(primary, "SET", key, "not yet")).isEqualTo("OK"));
    }
  }
}
