package io.ec2cluster.e2e.redis;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.AwsFixture;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.MotoAccount;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.Sample;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** {@code backup} and {@code restore} with real Redis servers. */
@Tag("ci")
@Timeout(240)
class RedisBackupIT {
  private static final String ACCEPT = "--accept-data-loss";

  private final int agentPort = LoopbackPorts.free();

  @Test
  void restoreBringsAllNodesBackToTheLastSnapshotBeforeATime() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      List<Node> both = List.of(inFolder(nodes, 11), inFolder(nodes, 12));
      for (Node node : both) {
        nodes.run(nodes.failingOver(node, agentPort), "init").expect(0);
        var _ = nodes.start(node, "agent");
      }
      Node first = both.get(0);
      Node second = both.get(1);
      // The agent takes the first backup by itself.
      nodes.awaitSuccess(second, "backup", "list");
      nodes.await(first, "OK", "SET", "key", "wanted");
      nodes.run(first, "backup", "now").expect(0);
      nodes.await(first, "OK", "SET", "key", "in no snapshot");
      String time = Instant.now().toString();
      nodes.await(first, "OK", "MSET", "key", "too late", "later", "key");
      nodes.run(first, "backup", "now").expect(0);
      nodes.awaitSuccess(second, "failover");
      nodes.run(first, "handover").expect(0);
      new AgentHttpClient(first.address(), agentPort).awaitFitReplica();
      nodes.run(first, "backup", "verify").expect(0);

      nodes.run(second, "restore", "--to", time).expect(3);
      assertThat(nodes.ask(second, "GET", "key")).isEqualTo("too late");
      nodes.run(second, "restore", "--to", time, ACCEPT).expect(0);

      for (Node node : both) {
        nodes.await(node, "wanted", "GET", "key");
        nodes.await(node, "1", "DBSIZE");
      }
      assertThat(second.data()).isDirectoryContaining("glob:**/dump.rdb.ec2cluster-old-*");
      nodes.awaitSuccess(first, "failover");
      nodes.assertReplicates(second, List.of(first));
    }
  }

  @Test
  void aClusterThatARestoreFoundsStartsInFormat2() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node gone = inFolder(nodes, 11);
      nodes.run(gone, "init").expect(0);
      nodes.await(gone, "OK", "SET", "key", "wanted");
      nodes.run(gone, "backup", "now").expect(0);
      nodes.kill(gone);
      MoreFiles.deleteDirectoryContents(nodes.folder().resolve("cloud/zone"));
      Node first = nodes.failingOver(inFolder(nodes, 12), agentPort);

      nodes.run(first, "restore", "--to", "latest").expect(0);

      assertThat(nodes.ask(first, "GET", "key")).isEqualTo("wanted");
      assertThat(nodes.zone()).contains("v=2", "state=published");
    }
  }

  @Test
  void aShutdownLeavesEveryConfirmedWriteInTheBackups() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node gone = inFolder(nodes, 11);
      nodes.run(gone, "init").expect(0);
      nodes.run(gone, "backup", "now").expect(0);
      nodes.await(gone, "1", "INCR", "confirmed");
      FutureTask<Long> writer = new FutureTask<>(() -> countUntilTheEnd(nodes, gone));
      new Thread(writer).start();

      nodes.run(gone, "leave", "--last").expect(0);

      MoreFiles.deleteDirectoryContents(nodes.folder().resolve("cloud/zone"));
      Node next = inFolder(nodes, 12);
      nodes.run(next, "restore", "--to", "latest").expect(0);
      assertThat(writer.get()).isGreaterThan(1);
      assertThat(nodes.ask(next, "GET", "confirmed")).isEqualTo(writer.get().toString());
    }
  }

  @Test
  void aMachineOutsideGetsABackupFromThePrimarysAgentOrAFailure() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node gone = nodes.failingOver(inFolder(nodes, 11), agentPort);
      Node outside = nodes.failingOver(inFolder(nodes, 12), agentPort);
      nodes.run(gone, "init").expect(0);
      nodes.run(gone, "backup", "now").expect(0);
      ToolRun agent = nodes.start(gone, "agent");
      nodes.await(gone, "OK", "SET", "key", "after the last scheduled backup");
      Path backups = nodes.folder().resolve("backups");
      Path away = Files.move(backups, backups.resolveSibling("away"));

      assertThat(nodes.run(outside, "backup", "now").expect(5).toString())
          .contains("on i-11", backups.toString());

      Files.move(away, backups);
      nodes.run(outside, "backup", "now").expect(0);
      var _ = agent.process().destroyForcibly().onExit().join();
      nodes.kill(gone);
      nodes.run(outside, "restore", "--to", "latest", ACCEPT).expect(0);
      assertThat(nodes.ask(outside, "GET", "key")).isEqualTo("after the last scheduled backup");
    }
  }

  private static long countUntilTheEnd(RedisNodes nodes, Node node) throws InterruptedException {
    long confirmed = 0;
    try (Jedis client = new Jedis(node.address(), nodes.port(), 0)) {
      client.auth(RedisConnection.PASSWORD);
      while (true) {
        confirmed = client.incr("confirmed");
        Thread.sleep(10);
      }
    } catch (JedisConnectionException _) {
      return confirmed;
    }
  }

  @Test
  void aShutdownWithoutALastBackupSaysSo() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node node = inFolder(nodes, 11);
      nodes.run(node, "init").expect(0);
      nodes.await(node, "OK", "SET", "key", "kept");
      Path backups = nodes.folder().resolve("backups");
      Path away = Files.move(backups, backups.resolveSibling("away"));

      assertThat(nodes.run(node, "leave", "--last").expect(10).output())
          .contains("may lack the latest state", "'ec2cluster init'");

      Files.move(away, backups);
      nodes.run(node, "init").expect(0);
      assertThat(nodes.ask(node, "GET", "key")).isEqualTo("kept");
      nodes.run(node, "leave", "--last").expect(0);
      assertThat(backups).isDirectoryContaining("glob:**.rdb");
    }
  }

  @Test
  void aPrimaryWithoutKeysReturnsUnlessItHasLostThoseOfItsBackup() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node node = inFolder(nodes, 11);
      nodes.run(node, "init").expect(0);
      nodes.run(node, "backup", "now").expect(0);
      nodes.kill(node);
      nodes.run(node, "init").expect(0);

      nodes.await(node, "OK", "SET", "key", "done with");
      nodes.run(node, "backup", "now").expect(0);
      nodes.await(node, "1", "DEL", "key");
      nodes.await(node, "OK", "SAVE");
      nodes.kill(node);
      nodes.run(node, "init").expect(0);

      nodes.kill(node);
      Files.delete(node.data().resolve("dump.rdb"));
      MoreFiles.deleteRecursively(node.data().resolve("appendonlydir"));
      assertThat(nodes.run(node, "init").expect(3).toString()).contains("restore --to latest");
    }
  }

  /** The guards against an empty or outdated primary let a restore pass, and only that. */
  @Test
  void anEmptySnapshotIsRestoredAfterACrashAndTheGuardsHoldAgain() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = inFolder(nodes, 11);
      Node second = inFolder(nodes, 12);
      nodes.run(first, "init").expect(0);
      nodes.run(second, "init").expect(0);
      nodes.run(first, "backup", "now").expect(0);
      assertThat(nodes.run(first, "doctor").output()).contains("written and pruned; backups: 1");
      assertThat(nodes.folder().resolve("backups")).isDirectoryNotContaining("glob:**doctor*");
      nodes.assertReplicates(first, List.of(second));
      nodes.kill(first);

      nodes.run(first, "restore", "--to", "latest", ACCEPT).expect(0);

      nodes.run(second, "rejoin").expect(0);
      nodes.await(second, "0", "DBSIZE");
      nodes.assertReplicates(first, List.of(second));
      nodes.kill(first);
      nodes.run(first, "init").expect(3);
    }
  }

  @Test
  void aRestoreThatIsKilledIsFinishedByTheSameCommand() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = inFolder(nodes, 11);
      Node second = inFolder(nodes, 12);
      nodes.run(first, "init").expect(0);
      nodes.run(second, "init").expect(0);
      nodes.await(first, "OK", "SET", "key", "wanted");
      nodes.run(first, "backup", "now").expect(0);
      String[] restore = {"restore", "--to", Instant.now().toString(), ACCEPT};
      List<String> steps = nodes.run(first, restore).expect(0).steps();

      for (String step :
          Sample.oneOf(List.of("shut out older data", "put the restored data in place"))) {
        nodes.await(first, "OK", "SET", "key", "too late");
        nodes.await(second, "too late", "GET", "key");
        ToolResult killed = nodes.killed(first, Moment.AFTER, steps.indexOf(step) + 1, restore);
        assertThat(killed.exitCode()).as(step).isEqualTo(128 + 9);
        assertThat(nodes.isRunning(first)).isFalse();

        nodes.run(first, restore).expect(0);

        nodes.run(second, "rejoin").expect(0);
        nodes.await(first, "wanted", "GET", "key");
        nodes.await(second, "wanted", "GET", "key");
      }
    }
  }

  @Test
  @ExtendWith(MotoExtension.class)
  void newNodesComeBackFromS3WhenAllAreGone(MotoServer moto) throws Exception {
    String bucket = "bucket-" + UUID.randomUUID();
    MotoAccount account = new MotoAccount(moto, "us-east-1");
    account.createBucket(bucket);
    account.setVersioning(bucket, "Enabled");
    try (AwsFixture aws = new AwsFixture(moto)) {
      Map<String, String> environment = new HashMap<>(aws.environment());
      environment.put("AWS_ENDPOINT_URL_S3", moto.endpoint().toString());
      List<String> ids = aws.runInstances(3);
      try (RedisNodes nodes = new RedisNodes(environment)) {
        String to = "s3://" + bucket + "/maindb";
        Node gone = backingUp(nodes.node(11, ids.get(0)), to);
        nodes.run(gone, "init").expect(0);
        nodes.await(gone, "OK", "SET", "key", "wanted");
        nodes.run(gone, "backup", "now").expect(0);
        nodes.kill(gone);
        aws.terminate(gone.id());

        Node first = backingUp(nodes.node(12, ids.get(1)), to);
        Node second = backingUp(nodes.node(13, ids.get(2)), to);
        assertThat(nodes.run(first, "init").expect(3).toString()).contains("restore --to latest");
        Process ofThePackage = nodes.startAsItsPackage(first);
        nodes.await(first, "PONG", "PING");
        assertThat(nodes.run(first, "init").expect(3).toString()).contains("restore --to latest");
        ofThePackage.destroy();
        ofThePackage.waitFor();
        Files.delete(first.data());
        nodes.run(first, "restore", "--to", "latest").expect(0);
        nodes.run(second, "init").expect(0);

        nodes.await(second, "wanted", "GET", "key");
        nodes.assertReplicates(first, List.of(second));
      }
    }
  }

  private static Node inFolder(RedisNodes nodes, int number) throws IOException {
    return backingUp(
        nodes.node(number), Files.createDirectories(nodes.folder().resolve("backups")).toString());
  }

  private static Node backingUp(Node node, String to) throws IOException {
    Files.writeString(
        node.folder().resolve("config.yaml"), "backup: {to: \"" + to + "\"}\n", APPEND);
    return node;
  }

  @Test
  void damageIsNamedAndAnEarlierSnapshotRunsBesideTheCluster() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node node = inFolder(nodes, 11);
      nodes.run(node, "init").expect(0);
      nodes.await(node, "OK", "SET", "key", "wanted");
      nodes.run(node, "backup", "now", "--keep").expect(0);
      nodes.await(node, "OK", "SET", "key", "later");
      nodes.run(node, "backup", "now").expect(0);
      try (Stream<Path> files = Files.list(nodes.folder().resolve("backups"))) {
        Files.writeString(
            files
                .filter(file -> file.toString().endsWith(".rdb"))
                .max(Comparator.naturalOrder())
                .orElseThrow(),
            "damage");
      }
      nodes.run(node, "backup", "verify").expect(5);
      assertThat(nodes.run(node, "backup", "list").expect(10).output())
          .contains("\"kept\" : true", "is damaged");
      Path copy = nodes.folder().resolve("copy");

      String errors =
          nodes
              .run(node, "restore", "--to", "latest", "--into", copy.toString())
              .expect(5)
              .errors();
      assertThat(copy).doesNotExist();
      String time = errors.replaceAll("(?s).*'restore --to (.*?)'.*", "$1");
      nodes.run(node, "restore", "--to", time, "--into", copy.toString()).expect(0);

      try (SocketChannel server =
          SocketChannel.open(UnixDomainSocketAddress.of(copy.resolve("socket")))) {
        server.write(StandardCharsets.UTF_8.encode("GET key\r\n"));
        BufferedReader answer =
            new BufferedReader(Channels.newReader(server, StandardCharsets.UTF_8));
        List<String> lines = answer.lines().limit(2).toList();
        server.write(StandardCharsets.UTF_8.encode("SHUTDOWN\r\n"));
        assertThat(lines).endsWith("wanted");
      }
      assertThat(nodes.ask(node, "GET", "key")).isEqualTo("later");
    }
  }

  @Test
  void ruinedDataIsReplaced() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node node = inFolder(nodes, 11);
      nodes.run(node, "init").expect(0);
      nodes.await(node, "OK", "SET", "key", "wanted");
      nodes.run(node, "backup", "now").expect(0);
      nodes.kill(node);
      Files.writeString(node.data().resolve("dump.rdb"), "damage");

      nodes.run(node, "restore", "--to", "latest", ACCEPT).expect(0);

      nodes.await(node, "wanted", "GET", "key");
    }
  }
}
