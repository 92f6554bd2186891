package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.os.state.StartPermit;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.replication.DivergenceCheck;
import io.ec2cluster.redis.internal.replication.ReplicationStatusReader;
import io.ec2cluster.redis.internal.replication.StalePrimaryGuard;
import io.ec2cluster.redis.internal.server.MoveAside;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaseReleaseOptions;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A primary never starts from data that is older than its replicas'. */
@Tag("ci")
@Timeout(120)
class RedisCrashIT {
  private static final int REFUSED = 3;
  private static final int TOO_LATE = 4;
  private static final int NO = 10;
  private static final String RUNS_AS_REPLICA = "this node runs as its replica meanwhile";

  private final RedisTestCluster cluster = new RedisTestCluster();

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void crashedPrimaryIsNotStartedFromItsOldSnapshotAndTheAdviceKeepsAllKeys() {
    Node primary = node(11);
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    cluster.kill(primary);
    String zone = cluster.zone();

    Report refused = expect(cluster.init(primary), REFUSED);

    assertThat(refused.message()).contains("has 2 keys", "'ec2cluster promote' on i-12");
    assertThat(cluster.mayStart(primary).exitCode()).isEqualTo(NO);
    assertThat(cluster.zone()).as("the record, which a takeover needs").isEqualTo(zone);
    expect(cluster.run(primary, "lease release", new LeaseReleaseOptions(false)), 0);
    expect(cluster.init(primary), REFUSED);
    expect(cluster.promote(replica), 0);
    expect(cluster.rejoin(primary, false), 0);
    assertThat(cluster.ask(primary, "DBSIZE")).isEqualTo("2");
  }

  @Test
  void successorThatCrashesDuringItsPromotionIsNotStartedFromItsOldSnapshot() {
    Node primary = node(11);
    Node successor = node(12);
    cluster.start(primary, successor);
    cluster.ask(primary, "SET", "saved", "1");
    cluster.await(successor, "1", "DBSIZE");
    cluster.await(successor, "OK", "SAVE");
    cluster.assertReplicates(primary, successor);

    Thread handover = DaemonThreads.start("handover", () -> cluster.offer(primary, successor));
    Report promotion =
        cluster.promoteDisturbed(successor, "write the settings", () -> cluster.kill(successor));
    handover.interrupt();
    DaemonThreads.join(handover);

    assertThat(expect(promotion, REFUSED).message()).contains("i-11", "has not said what it has");
    assertThat(cluster.isRunning(successor)).isFalse();
  }

  @Test
  void duringAPromotionTheInitSystemRestartsNoReplicaUnchecked() throws InterruptedException {
    Node replica = node(12);
    cluster.start(node(11), replica);
    cluster.kill(replica);

    StartPermit.Given promotion =
        StartPermit.PROMOTION.give(
            cluster
                .server(
                    replica, Files::isWritable, FakeOperationContext.builder().cluster("maindb"))
                .context());
    try (promotion) {
      assertThat(cluster.mayStart(replica).exitCode()).isEqualTo(NO);
    }
    assertThat(cluster.mayStart(replica).exitCode()).isZero();
  }

  @Test
  void shutdownThatDoesNotSaveIsNoBetterUnlessTheLossIsAccepted() {
    Node primary = node(11, "save", "");
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    cluster.stop(primary);
    expect(cluster.init(primary), REFUSED);

    expect(cluster.run(primary, "init", new InitOptions(Optional.empty(), false, true)), 0);

    cluster.await(replica, "1", "DBSIZE");
  }

  @Test
  void appendOnlyFileMayLackWritesUnlessEachIsSynced() {
    Node primary = node(11, "appendonly", "yes");
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    cluster.kill(primary);
    expect(cluster.init(primary), REFUSED);
    Node syncing = node(11, "appendonly", "yes", "appendfsync", "always");
    expect(cluster.init(syncing), REFUSED);
    expect(cluster.run(syncing, "init", new InitOptions(Optional.empty(), false, true)), 0);
    // A start after a crash keeps the settings that last worked.
    expect(cluster.run(syncing, "reload", new NoSettings()), 0);

    cluster.kill(syncing);

    expect(cluster.init(syncing), 0);
    assertThat(cluster.ask(syncing, "DBSIZE")).isEqualTo("2");
  }

  @Test
  void lonePrimaryComesBackFromItsLastSnapshot() {
    Node primary = node(11);
    writeBeyondTheSnapshot(primary);
    cluster.kill(primary);

    assertThat(cluster.mayStart(primary).exitCode()).isZero();
    expect(cluster.init(primary), 0);

    assertThat(cluster.ask(primary, "DBSIZE")).isEqualTo("1");
  }

  @Test
  void withNeitherPoolNorTagsOnlyTheSettingSaysThatThereIsNoReplica() {
    Node primary = node(11);
    writeBeyondTheSnapshot(primary);
    cluster.kill(primary);

    assertThat(whyNotToStart(primary)).get().asString().contains("'redis.replicas-expected: 0'");
    assertThat(whyNotToStart(cluster.node(11, settings -> settings.replicasExpected(0)))).isEmpty();
  }

  private Optional<String> whyNotToStart(Node node) {
    ClusterSettings.Dns noPool =
        ClusterSettings.Dns.of("Z1", "primary.maindb.example.com", Optional.empty());
    FakeOperationContext.Builder onAws =
        FakeOperationContext.builder()
            .settings(ClusterSettings.of("maindb", CloudKind.AWS, Optional.empty(), noPool));
    return new StalePrimaryGuard(cluster.server(node, Files::isWritable, onAws))
        .findRefusal(List.of());
  }

  @Test
  void silentReplicaHoldsUpACrashedPrimaryEvenOutsideOfThePoolButNotAStoppedOne() {
    Node primary = node(11);
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    expect(cluster.run(replica, "pool leave", new PoolLeaveOptions(true)), 0);
    cluster.freeze(replica);
    cluster.stop(primary);
    expect(cluster.init(primary), 0);

    cluster.kill(primary);

    assertThat(expect(cluster.init(primary), REFUSED).message())
        .contains("i-12", "has not said what it has");
  }

  @Test
  void aSuccessorWithASnapshotNamesTheWayPastTwoFormerPrimaries() {
    Node first = node(11);
    Node second = node(12);
    Node last = node(13);
    writeBeyondTheSnapshot(first, second, last);
    cluster.kill(first);
    expect(cluster.promote(second), 0);
    expect(cluster.init(last), 0);
    cluster.await(second, "OK", "SAVE");
    cluster.kill(second);
    expect(cluster.promote(last), 0);
    cluster.await(last, "OK", "SAVE");
    cluster.kill(last);

    assertThat(expect(cluster.init(first), TOO_LATE).message()).doesNotContain(RUNS_AS_REPLICA);
    assertThat(expect(cluster.init(last), REFUSED).message())
        .contains("i-11", "i-12", "waits with its server down", "init --accept-data-loss");
    expect(cluster.run(last, "init", new InitOptions(Optional.empty(), false, true)), 0);

    for (Node former : List.of(first, second)) {
      expect(cluster.rejoin(former, true), 0);
      expect(cluster.init(former), 0);
      cluster.await(former, "2", "DBSIZE");
    }
  }

  @Test
  void theAdviceFindsTheNewerKeysOfAFormerPrimaryThatHasRejoinedUnnoted() {
    Node former = node(11);
    Node successor = node(12);
    writeBeyondTheSnapshot(former, successor);
    cluster.kill(former);
    expect(cluster.promote(successor), 0);
    expect(cluster.rejoin(former, true), 0);
    expect(cluster.init(former), 0);
    cluster.await(successor, "OK", "SAVE");
    cluster.await(successor, "OK", "SET", "third", "value");
    cluster.await(former, "3", "DBSIZE");
    cluster.await(former, "OK", "SAVE");
    expect(cluster.run(former, "pool leave", new PoolLeaveOptions(true)), 0);
    cluster.kill(former);
    cluster.kill(successor);

    assertThat(expect(cluster.init(successor), REFUSED).message())
        .contains("i-11", "Run 'ec2cluster init' on each of these nodes, then here");
    assertThat(expect(cluster.init(former), TOO_LATE).message()).contains(RUNS_AS_REPLICA);

    assertThat(expect(cluster.init(successor), REFUSED).message())
        .contains("has 3 keys", "'ec2cluster promote' on i-11");
  }

  @Test
  void afterAllHaveCrashedThePrimaryStartsOnceItHasHeardThatItHasTheMost() {
    Node primary = node(11);
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    cluster.kill(replica);
    cluster.await(primary, "OK", "SAVE");
    cluster.kill(primary);
    expect(cluster.init(primary), REFUSED);

    expect(cluster.init(replica), TOO_LATE);
    expect(cluster.init(primary), 0);

    cluster.await(replica, "2", "DBSIZE");
  }

  /**
   * As after a loss of power: the last write is on the replica's disk, and torn on the primary's.
   */
  @Test
  void appendOnlyPrimaryStartsOnceTheRestartedReplicaHasKeptWhatOnlyItHas() throws IOException {
    Node primary = node(11, "appendonly", "yes");
    Node replica = node(12, "appendonly", "yes");
    cluster.start(primary, replica);
    cluster.assertReplicates(primary, replica);
    awaitRewrite(primary);
    awaitRewrite(replica);
    cluster.ask(primary, "SET", "last", "torn-value");
    cluster.await(replica, "torn-value", "GET", "last");
    awaitLogged(primary, "torn-value");
    awaitLogged(replica, "torn-value");
    cluster.kill(replica);
    cluster.kill(primary);
    Path log = lastLog(primary.data().resolve("appendonlydir"));
    Files.writeString(log, Files.readString(log).replace("value\r\n", "\0".repeat(4096)));
    RedisServerProgram.start(replica.conf());
    cluster.await(replica, "2", "DBSIZE");
    expect(cluster.init(primary), REFUSED);

    expect(cluster.poolCheck(replica), 0);
    Report started = expect(cluster.init(primary), 0);

    assertThat(started.notes()).anyMatch(note -> note.contains("not on disk are lost"));
    assertThat(cluster.ask(primary, "DBSIZE")).isEqualTo("1");
    cluster.await(replica, "1", "DBSIZE");
    awaitRewrite(replica);
    assertThat(lastLog(MoveAside.all(replica.data()).get(0))).content().contains("torn-value");
  }

  @Test
  void appendOnlyFilesHaveAPositionOnlyAfterAShutdownThatSaved() {
    Node primary = node(11, "appendonly", "yes");
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    long offset = cluster.info(primary).offset();
    DivergenceCheck check = new DivergenceCheck(cluster.server(primary, Files::isWritable));

    cluster.stop(primary);
    assertThat(check.known().orElseThrow().offset()).isGreaterThanOrEqualTo(offset);

    expect(cluster.init(primary), 0);
    cluster.await(replica, "2", "DBSIZE");
    cluster.assertReplicates(primary, replica);
    cluster.await(primary, "OK", "SAVE");
    cluster.ask(primary, "CONFIG", "SET", "save", "");
    cluster.stop(primary);
    assertThat(check.known()).isEmpty();
  }

  private void awaitRewrite(Node node) {
    while (cluster.info(node).writesAppendOnlyFile()) {
      RedisTestCluster.pause();
    }
  }

  /** While an fsync runs, Redis answers before it writes (aof.c, {@code flushAppendOnlyFile}). */
  private static void awaitLogged(Node node, String value) throws IOException {
    Path log = lastLog(node.data().resolve("appendonlydir"));
    long end = System.nanoTime() + RedisTestCluster.TIMEOUT.toNanos();
    while (!Files.readString(log).contains(value) && System.nanoTime() - end < 0) {
      RedisTestCluster.pause();
    }
    assertThat(log).content().contains(value);
  }

  private static Path lastLog(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".incr.aof"))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  @Test
  void restartWhoseLastSaveIsKilledDoesNotStartFromTheOldFile() {
    Node primary = node(11);
    Node replica = node(12);
    writeBeyondTheSnapshot(primary, replica);
    cluster.ask(primary, "CONFIG", "SET", "rdb-key-save-delay", "20000000");
    ProcessHandle server = cluster.server(primary);
    CompletableFuture<Report> restart =
        CompletableFuture.supplyAsync(
            () -> cluster.run(primary, "restart", new RestartOptions(false, false, false)),
            Thread.ofPlatform()::start);
    while (!Files.exists(primary.data().resolve("temp-" + server.pid() + ".rdb"))) {
      assertThat(restart).isNotDone();
      RedisTestCluster.pause();
    }

    cluster.kill(primary);

    assertThat(restart.join().toString()).contains("older than its replicas'");

    assertThat(cluster.isRunning(primary)).isFalse();
    assertThat(cluster.ask(replica, "DBSIZE")).isEqualTo("2");
  }

  @Test
  void replicaThatRestartedEmptyReachesNoPositionAndHoldsNobodyUp() throws IOException {
    Node primary = node(11);
    Node replica = node(12);
    Node other = node(13);
    writeBeyondTheSnapshot(primary, replica, other);
    cluster.kill(primary);
    cluster.kill(replica);
    Files.delete(replica.data().resolve("dump.rdb"));
    RedisServerProgram.start(replica.conf());
    cluster.await(replica, "0", "DBSIZE");

    assertThat(standing(replica).position().orElseThrow().reaches(new Position(0, 0, "")))
        .isFalse();
    expect(cluster.promote(replica), REFUSED);
    expect(cluster.promote(other), 0);
  }

  @Test
  void serverThatSavesIsAliveAndOneThatIsFrozenMeanwhileIsNot() {
    Node primary = node(11, "rdb-key-save-delay", "50000");
    cluster.start(primary);
    for (int key = 0; key < 1000; key++) {
      cluster.ask(primary, "SET", "k" + key, "v");
    }

    assertThat(cluster.refusal(primary, "SAVE")).contains("timed out");
    assertThat(standing(primary).answer()).isEqualTo(Standing.Answer.DENIED);
    cluster.freeze(primary);
    assertThat(standing(primary).answer()).isEqualTo(Standing.Answer.NO);
  }

  private Standing standing(Node node) {
    return new ReplicationStatusReader(cluster.server(node, Files::isWritable)).own();
  }

  /**
   * A node with snapshots alone, unless further settings say otherwise: a name, its value, and so
   * on.
   */
  private Node node(int number, String... more) {
    Map<String, String> settings =
        new HashMap<>(Map.of("repl-diskless-sync-delay", "0", "appendonly", "no"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return cluster.node(number, builder -> builder.settings(settings));
  }

  /** All have two keys, and the primary's snapshot has one. */
  private void writeBeyondTheSnapshot(Node primary, Node... replicas) {
    cluster.start(primary, replicas);
    cluster.ask(primary, "SET", "saved", "1");
    cluster.await(primary, "OK", "SAVE");
    cluster.assertReplicates(primary, replicas);
  }
}
