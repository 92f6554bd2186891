package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.replication.RedisChecks;
import io.ec2cluster.spi.Member;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The slow troubles of a real server. */
@Tag("ci")
@Timeout(120)
class RedisHealthIT {
  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Node primary = cluster.node(11);

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void limitsOfMemoryAndConnectionsAreReported() throws ServerException {
    cluster.start(primary);
    RedisChecks checks = new RedisChecks(cluster.server(primary, Files::isWritable));
    Member member = new Member(primary.id(), primary.address(), cluster.port());
    assertThat(checks.of(member)).isEmpty();

    cluster.ask(primary, "SETRANGE", "large", "" + (16 << 20), "x");
    cluster.ask(
        primary,
        "CONFIG",
        "SET",
        "maxmemory",
        "" + (cluster.info(primary).number("used_memory") + (1 << 20)));
    assertThat(checks.of(member))
        .extracting(HealthFinding::check)
        .containsExactly("writes-at-risk");

    try (ServerConnection client = cluster.open(primary)) {
      client.ask("CONFIG", "SET", "maxclients", "1");
      assertThat(cluster.problems(primary))
          .anyMatch(text -> text.contains("clients use all connections"));
      client.ask("CONFIG", "SET", "maxclients", "100");
      assertThat(cluster.problems(primary)).isEmpty();
    }
  }

  @Test
  void aCopyThatOverflowsItsBufferIsExplainedOnBothNodes() {
    Node replica = cluster.node(12);
    cluster.start(primary);
    cluster.ask(primary, "MSET", "a", "1", "b", "2");
    Map.of(
            "client-output-buffer-limit",
            "replica 1mb 0 0",
            "repl-backlog-size",
            "1mb",
            "rdb-key-save-delay",
            "600000",
            "repl-diskless-sync-delay",
            "0")
        .forEach((name, value) -> cluster.ask(primary, "CONFIG", "SET", name, value));
    RedisChecks checks = new RedisChecks(cluster.server(primary, Files::isWritable));
    Set<String> seen = new HashSet<>();

    CompletableFuture<Report> init =
        CompletableFuture.supplyAsync(() -> cluster.init(replica), Thread.ofPlatform()::start);
    while (!init.isDone()) {
      checks.ofThisNode().forEach(finding -> seen.add(finding.check()));
      cluster.ask(primary, "SET", "busy", "x".repeat(600_000));
      RedisTestCluster.pause();
    }

    assertThat(expect(init.join(), 5).message()).contains("raise client-output-buffer-limit");
    assertThat(seen).containsExactly("replica-copy-failing");
    cluster.kill(replica);
    cluster.ask(primary, "CLIENT", "KILL", "TYPE", "replica");
    assertThat(checks.ofThisNode()).isEmpty();
  }

  @Test
  void aNodeJoinsWithoutAUsersSecretAndReportsItUntilItIsBack() {
    Node first = withUser(primary, cluster.store("app", "of the application"));
    Node second =
        withUser(
            cluster.node(12),
            PasswordReference.parse(cluster.store("app", "of the application") + "-gone"));

    cluster.start(first, second);

    assertThat(cluster.ask(second, "AUTH", "app", "of the application")).isEqualTo("OK");
    assertThat(cluster.refusal(second, "AUTH", "app", "another")).contains("WRONGPASS");
    assertThat(cluster.problems(second))
        .singleElement()
        .asString()
        .contains("app-gone does not exist");
    cluster.store("app-gone", "of the application");
    assertThat(cluster.problems(second)).isEmpty();
  }

  private Node withUser(Node node, PasswordReference password) {
    return cluster.again(
        node,
        settings ->
            settings.users(
                Map.of(
                    "app",
                    new RedisSettings.User(
                        Optional.empty(), List.of(), Optional.of(password), false))));
  }
}
