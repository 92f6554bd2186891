package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Report;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.WriteQuorum;
import io.ec2cluster.role.LeaveOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change of primary as the clients see it. No agent runs. */
@Tag("ci")
@Timeout(180)
class RedisHandoverIT {
  private static final Duration DNS_SETTLED = Duration.ofMinutes(3);

  private final RedisTestCluster cluster = new RedisTestCluster();

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void primaryIsNeitherSavedNorRestartedNorCopied() {
    Node first = cluster.snapshotting(11);
    Node second = cluster.node(12);
    cluster.start(first, second);
    cluster.assertReplicates(first, second);
    List<String> runs = List.of(run(first), run(second));
    // Microseconds per key: a save would outlast the test.
    cluster.ask(first, "CONFIG", "SET", "rdb-key-save-delay", "600000000");
    long copies = cluster.info(first).number("sync_full");

    expect(cluster.handover(first, second), 0);
    cluster.assertReplicates(second, first);
    expect(cluster.handover(second, first), 0);

    cluster.assertReplicates(first, second);
    assertThat(List.of(run(first), run(second))).isEqualTo(runs);
    assertThat(cluster.info(first).number("sync_full")).isEqualTo(copies);
    assertThat(cluster.info(second).number("sync_full")).isZero();
    assertThat(cluster.admitsClients(first)).isTrue();
    assertThat(cluster.readerAddresses()).containsExactly(first.address());
  }

  @Test
  void clientsOnlyLoseTheirConnectionsUntilDnsHasSettled() throws Exception {
    Node first = cluster.node(11);
    Node second = cluster.node(12);
    cluster.start(first, second);
    try (ServerConnection worker = cluster.open(first);
        ServerConnection subscriber = cluster.open(first);
        ServerConnection publisher = cluster.open(first)) {
      worker.setTimeout(Duration.ofMinutes(1));
      subscriber.list("SUBSCRIBE", "news");
      CompletableFuture<Void> blocked =
          CompletableFuture.runAsync(
              () -> assertDisconnected(worker, "BLPOP", "jobs", "0"), Thread.ofPlatform()::start);

      expect(cluster.handover(first, second), 0);

      blocked.join();
      assertDisconnected(subscriber, "PING");
      assertDisconnected(publisher, "PUBLISH", "news", "unheard");
    }
    expect(cluster.poolCheck(first), 0);
    expect(cluster.poolCheck(second), 0);
    assertThat(cluster.admitsClients(first)).isFalse();
    assertThat(cluster.readerAddresses()).containsExactly(second.address());
    assertThat(cluster.problems(second)).isEmpty();
    assertThat(cluster.verdict(first, "port")).isEqualTo(Finding.Verdict.OK);

    cluster.skip(DNS_SETTLED);
    expect(cluster.poolCheck(first), 0);
    expect(cluster.poolCheck(second), 0);

    assertThat(cluster.admitsClients(first)).isTrue();
    assertThat(cluster.readerAddresses()).containsExactly(first.address());
  }

  @Test
  void replacedPrimaryStartsClosedAndStaysSoThroughARestart() {
    Node first = cluster.node(11);
    Node second = cluster.node(12);
    cluster.start(first, second);
    cluster.kill(first);
    expect(cluster.promote(second), 0);

    expect(cluster.rejoin(first, true), 0);
    assertThat(cluster.admitsClients(first)).isFalse();
    cluster.kill(first);
    expect(cluster.init(first), 0);

    assertThat(cluster.admitsClients(first)).isFalse();
    cluster.assertReplicates(second, first);
  }

  @Test
  void primaryThatRejoinsLongAfterItsReplacementServesReadersAtOnce() {
    Node first = cluster.node(11);
    Node second = cluster.node(12);
    cluster.start(first, second);
    cluster.kill(first);
    expect(cluster.promote(second), 0);
    cluster.skip(DNS_SETTLED);

    expect(cluster.rejoin(first, true), 0);

    assertThat(cluster.admitsClients(first)).isTrue();
    assertThat(cluster.readerAddresses()).contains(first.address());
  }

  @Test
  void announcedPrimaryTakesWritesBeforeAReplicaFollows() {
    Node first = cluster.node(11, settings -> settings.replicasExpected(2));
    Node second = cluster.node(12, settings -> settings.replicasExpected(2));
    cluster.start(first, second);
    CompletableFuture<Report> promotion = cluster.awaitOffer(second);
    AtomicReference<String> answer = new AtomicReference<>();

    expect(
        cluster.handoverDisturbed(
            first,
            second,
            "wait for the candidate",
            () -> answer.set(cluster.refusal(second, "SET", "a", "1"))),
        0);
    expect(promotion.join(), 0);

    assertThat(answer).hasValue("no error but OK");
    assertThat(cluster.setting(second, "min-replicas-to-write")).isEqualTo("1");
    cluster.await(first, "1", "GET", "a");
  }

  @Test
  void offerThatNobodyTakesLeavesTheSameServerAsThePrimary() {
    Node first = cluster.node(11, settings -> settings.replicasExpected(2));
    Node second = cluster.node(12, settings -> settings.replicasExpected(2));
    cluster.start(first, second);
    String run = run(first);

    cluster.offerInVain(first, second, () -> {});

    assertThat(run(first)).isEqualTo(run);
    assertThat(cluster.admitsClients(first)).isTrue();
    assertThat(cluster.setting(first, "min-replicas-to-write")).isEqualTo("1");
    cluster.assertReplicates(first, second);
    assertThat(cluster.mayStart(first).exitCode()).isZero();
  }

  @Test
  void demotedServerThatCrashesIsNotWritableWhoeverStartsIt() {
    Node first = cluster.snapshotting(11);
    Node second = cluster.snapshotting(12);
    cluster.start(first, second);
    cluster.ask(first, "SET", "a", "1");
    CompletableFuture<Report> promotion = cluster.awaitOffer(second);
    List<String> found = new ArrayList<>();

    cluster.handoverDisturbed(
        first,
        second,
        "wait until the candidate has everything",
        () -> {
          cluster.kill(first);
          RedisServerProgram.start(first.conf());
          cluster.await(first, "PONG", "PING");
          found.add(cluster.refusal(first, "SET", "a", "2"));
          found.add("admits clients: " + cluster.admitsClients(first));
        });
    expect(promotion.join(), 0);

    assertThat(found.get(0)).contains("READONLY");
    assertThat(found.get(1)).isEqualTo("admits clients: false");
    assertThat(cluster.ask(second, "GET", "a")).isEqualTo("1");
    expect(cluster.rejoin(first, false), 0);
    cluster.assertReplicates(second, first);
  }

  @Test
  void demotedServerThatHasCrashedDoesNotTakeTheRoleBackWithOlderData() {
    Node first = cluster.snapshotting(11);
    Node second = cluster.snapshotting(12);
    cluster.start(first, second);
    cluster.ask(first, "SET", "a", "1");
    cluster.ask(first, "SAVE");
    cluster.ask(first, "SET", "a", "2");

    cluster.offerInVain(first, second, () -> cluster.kill(first));

    assertThat(cluster.isRunning(first)).isFalse();
    assertThat(cluster.mayStart(first).exitCode()).isNotZero();
    assertThat(cluster.ask(second, "GET", "a")).isEqualTo("2");
  }

  @Test
  void otherReplicaThatStandsStillHoldsNothingUp() {
    Node first = cluster.node(11, settings -> settings.drainTimeout(Duration.ofMinutes(5)));
    Node second = cluster.node(12);
    Node third = cluster.node(13);
    cluster.start(first, second, third);
    // It goes on acknowledging, and applies nothing.
    cluster.ask(third, "CLIENT", "PAUSE", "600000", "WRITE");
    cluster.assertReplicates(first, second);

    expect(cluster.handover(first, second), 0);

    cluster.assertReplicates(second, first);
  }

  @Test
  void primaryThatLeavesIsStoppedAfterItsHandover() {
    Node first = cluster.node(11);
    Node second = cluster.node(12);
    cluster.start(first, second);
    CompletableFuture<Report> promotion = cluster.awaitOffer(second);

    expect(cluster.run(first, "leave", new LeaveOptions(false, true, false, Optional.empty())), 0);

    expect(promotion.join(), 0);
    assertThat(cluster.isRunning(first)).isFalse();
  }

  @Test
  void initTakesBackADemotionThatWasCutOff() throws InterruptedException {
    Node first = cluster.node(11);
    cluster.start(first);
    String run = run(first);
    Server server = cluster.server(first, path -> true);
    server.demotion().step().action().run(server.context().progress());
    assertThat(cluster.mayStart(first).exitCode()).isNotZero();
    // As if the command had died just before its REPLICAOF.
    cluster.ask(first, "REPLICAOF", "NO", "ONE");
    cluster.ask(first, "CLIENT", "PAUSE", "600000", "WRITE");

    expect(cluster.init(first), 0);

    assertThat(run(first)).isEqualTo(run);
    assertThat(cluster.admitsClients(first)).isTrue();
    assertThat(cluster.ask(first, "SET", "a", "1")).isEqualTo("OK");
    assertThat(cluster.mayStart(first).exitCode()).isZero();
  }

  @Test
  void poolCheckDemandsReplicasAgainAfterAKilledPromotion() throws ServerException {
    Node first = cluster.node(11, settings -> settings.replicasExpected(2));
    cluster.start(first);
    Server server = cluster.server(first, path -> true);
    try (ServerConnection connection = cluster.open(first)) {
      new WriteQuorum(server).suspend(connection, server.context().progress());
    }
    assertThat(cluster.ask(first, "SET", "a", "1")).isEqualTo("OK");
    cluster.skip(Duration.ofMinutes(1));

    expect(cluster.poolCheck(first), 0);

    assertThat(cluster.refusal(first, "SET", "a", "2")).contains("NOREPLICAS");
  }

  private String run(Node node) {
    return cluster.info(node).get("run_id");
  }

  private static void assertDisconnected(ServerConnection client, String... command) {
    assertThatThrownBy(() -> client.ask(command))
        .isInstanceOfSatisfying(
            ServerException.class,
            failure ->
                assertThat(failure.kind())
                    .as(failure.text())
                    .isEqualTo(ServerException.Kind.SILENT));
  }
}
