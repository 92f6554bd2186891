package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.LoopbackPorts;
import io.ec2cluster.testing.standin.PythonProgram;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisException;

/** Clients that were written for Sentinel follow the primary, with the agents in its place. */
@Tag("ci")
@Tag("full")
@Timeout(240)
class SentinelClientsIT {
  private static final String NAME = "mymaster";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String PYTHON =
      """
      import redis, sys, time
      password = open(sys.argv[1]).read().strip()
      sentinel = redis.Sentinel([(host, int(sys.argv[2])) for host in sys.argv[3:]], password=password,
          socket_timeout=2, sentinel_kwargs={"password": password, "socket_timeout": 2})
      master = sentinel.master_for("mymaster")
      while True:
          try:
              master.set("redis-py", "wrote")
              master.set("redis-py replicas", " ".join(host for host, _ in sentinel.discover_slaves("mymaster")))
          except redis.RedisError as failure:
              print(repr(failure), file=sys.stderr)
          time.sleep(0.2)
      """;

  private final int agentPort = LoopbackPorts.free();
  private final int port = LoopbackPorts.free();
  private final Deque<AutoCloseable> clients = new ArrayDeque<>();

  @Test
  void jedisLettuceAndRedisPyFollowAHandoverAndADeadMachine() throws Exception {
    Path python = PythonProgram.REDIS_PY.python();
    try (RedisNodes nodes = new RedisNodes()) {
      List<Node> all = List.of(nodes.node(11), nodes.node(12), nodes.node(13));
      List<ToolRun> agents = new ArrayList<>();
      for (Node node : all) {
        nodes.run(withSentinel(nodes, node), "init").expect(0);
        agents.add(nodes.start(node, "agent"));
      }
      Node first = all.get(0);
      Node second = all.get(1);
      nodes.awaitSuccess(second, "failover");
      // The machine that dies is the first that the clients ask.
      List<String> hosts = List.of(second.address(), first.address(), all.get(2).address());
      try {
        startJavaClients(hosts);
        startPython(python, nodes.folder().resolve("password"), hosts);
        awaitWrites(nodes, first, "jedis", "lettuce", "lettuce-master-replica", "redis-py");

        nodes.run(first, "handover", "--to", second.id()).expect(0);
        awaitWrites(nodes, second, "jedis", "lettuce", "lettuce-master-replica", "redis-py");

        nodes.awaitSuccess(first, "failover");
        // Silent like a machine without power: no connection is closed or refused.
        nodes.freeze(second, agents.get(1));
        Node third = awaitPrimary(nodes, List.of(first, all.get(2)));
        // A plain connection of Lettuce asks again only when TCP gives up, with Sentinel too.
        awaitWrites(nodes, third, "jedis", "lettuce-master-replica", "redis-py");
        Node replica = third.equals(first) ? all.get(2) : first;
        await(nodes, third, "redis-py replicas", replica.address());
      } finally {
        while (!clients.isEmpty()) {
          clients.pop().close();
        }
      }
    }
  }

  private Node withSentinel(RedisNodes nodes, Node node) throws IOException {
    Path file = nodes.failingOver(node, agentPort).folder().resolve("config.yaml");
    String section =
        "\nredis:\n  sentinel: {listen: \"%s:%d\", name: %s, password-file: %s}\n"
            .formatted(node.address(), port, NAME, nodes.folder().resolve("password"));
    Files.writeString(file, Files.readString(file).replace("\nredis:\n", section));
    return node;
  }

  @SuppressWarnings("deprecation") // What applications for Sentinel use.
  private void startJavaClients(List<String> hosts) {
    JedisSentinelPool pool =
        new JedisSentinelPool(
            NAME,
            hosts.stream().map(host -> host + ":" + port).collect(Collectors.toSet()),
            RedisConnection.PASSWORD,
            RedisConnection.PASSWORD);
    clients.push(pool);
    keepWriting(
        () -> {
          try (Jedis jedis = pool.getResource()) {
            jedis.set("jedis", "wrote");
          }
        });

    RedisURI.Builder uri =
        RedisURI.builder()
            .withSentinelMasterId(NAME)
            .withPassword(RedisConnection.PASSWORD.toCharArray())
            .withTimeout(TIMEOUT);
    hosts.forEach(host -> uri.withSentinel(host, port, RedisConnection.PASSWORD));
    RedisClient lettuce = RedisClient.create();
    clients.push(lettuce);
    StatefulRedisConnection<String, String> plain = lettuce.connect(uri.build());
    keepWriting(() -> plain.sync().set("lettuce", "wrote"));
    StatefulRedisConnection<String, String> following =
        MasterReplica.connect(lettuce, StringCodec.UTF8, uri.build());
    keepWriting(() -> following.sync().set("lettuce-master-replica", "wrote"));
  }

  private void keepWriting(Runnable write) {
    ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    clients.push(writer::shutdownNow);
    var unused =
        writer.scheduleWithFixedDelay(
            () -> {
              try {
                write.run();
              } catch (JedisException | RedisException whileThePrimaryChanges) {
                // The next write tries again.
              }
            },
            0,
            200,
            TimeUnit.MILLISECONDS);
  }

  private void startPython(Path python, Path password, List<String> hosts) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(python.toString(), "-c", PYTHON, password.toString(), Integer.toString(port)));
    command.addAll(hosts);
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    clients.push(process::destroyForcibly);
  }

  /** Each client writes its key anew on this server. */
  private static void awaitWrites(RedisNodes nodes, Node primary, String... keys)
      throws InterruptedException {
    for (String key : keys) {
      nodes.await(primary, "OK", "SET", key, "not yet");
      await(nodes, primary, key, "wrote");
    }
  }

  private static void await(RedisNodes nodes, Node node, String key, String value)
      throws InterruptedException {
    for (int i = 0; i < 600 && !nodes.ask(node, "GET", key).equals(value); i++) {
      TimeUnit.MILLISECONDS.sleep(100);
    }
    assertThat(nodes.ask(node, "GET", key)).as(key + " on " + node.id()).isEqualTo(value);
  }

  private static Node awaitPrimary(RedisNodes nodes, List<Node> candidates)
      throws InterruptedException {
    while (candidates.stream().noneMatch(nodes::isPrimary)) {
      TimeUnit.MILLISECONDS.sleep(100);
    }
    return candidates.stream().filter(nodes::isPrimary).findFirst().orElseThrow();
  }
}
