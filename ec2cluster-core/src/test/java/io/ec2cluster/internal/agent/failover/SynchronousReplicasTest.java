package io.ec2cluster.internal.agent.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Standing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a change of the replicas that commits wait for counts as done. */
class SynchronousReplicasTest {
  private final NodeInMemory node;
  private final SynchronousReplicas replicas;

  SynchronousReplicasTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsPrimary();
    node.beginTerm();
    replicas = waitingFor(1);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aChangeIsMadeOnce() {
    node.sample();

    assertThat(change(replicas, "i-2")).isTrue();
    replicas.startChange();
    replicas.end();

    assertThat(node.server.steps).containsExactly("await [i-2]");
  }

  @Test
  void aChangeThatTheEngineHasNotMadeIsNotDone() {
    node.sample();
    node.server.failing.add("await [i-2]");

    assertThat(change(replicas, "i-2")).isFalse();
  }

  @Test
  void aChangeOfAnEarlierTermIsNotMade() {
    node.sample();
    node.promotion.order(claimedBy("i-1", 2), false);
    CompletableFuture<Boolean> done = replicas.await(Set.of("i-2"));
    node.beginTerm();
    node.promotion.cancel();

    replicas.startChange();

    assertThat(done).succeedsWithin(ofSeconds(30)).isEqualTo(false);
    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void aChangeDoesNotWaitForTheCommandThatHoldsTheNodesLock() {
    node.sample();
    OperationContext context = node.engine.context();
    NodeLock lock =
        NodeLock.acquire(context.stateDirectory(), "maindb", "i-1", "handover", node.time);

    try (lock) {
      assertThat(change(replicas)).isTrue();
    }

    assertThat(node.server.steps).containsExactly("await []");
  }

  @Test
  void aServerThatHasStoppedSinceTheLastSampleIsLeftAlone() {
    node.sample();
    node.server.running = Optional.empty();

    assertThat(change(replicas)).isFalse();
    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void aChangeIsDoneOnlyWhenAnAwaitedReplicaHasAllEarlierCommits() {
    node.sample();
    node.server.others.put("i-2", Standings.replicaAt(99));
    assertThat(change(replicas, "i-2")).as("although i-3 has them").isFalse();

    node.time.after(ofSeconds(9), () -> node.server.others.put("i-2", Standings.replicaAt(100)));

    assertThat(change(replicas, "i-2")).isTrue();
  }

  @Test
  void asManyReplicasMustHaveThemAsCommitsWaitFor() {
    node.sample();
    node.server.others.put("i-2", Standing.silent("no answer"));

    assertThat(change(replicas, "i-2", "i-3")).isTrue();
    assertThat(change(waitingFor(2), "i-2", "i-3")).isFalse();
    assertThat(change(waitingFor(2), "i-3")).isTrue();
  }

  @Test
  void aChangeIsNotDoneWhileTheReplicasOrThePrimaryCannotBeAsked() {
    assertThat(change(replicas, "i-2")).as("no member is known").isFalse();

    node.sample();
    node.server.hangs = true;

    assertThat(change(replicas, "i-2")).isFalse();
  }

  @Test
  void commitsThatGoOnAloneAreCountedOnce() {
    node.sample();
    assertThat(change(replicas, "i-2")).isTrue();
    assertThat(node.samples.counters().asynchronousFallbacks).hasValue(0);

    assertThat(List.of(change(replicas), change(replicas))).containsOnly(true);
    assertThat(change(replicas, "i-2")).isTrue();

    assertThat(node.samples.counters().asynchronousFallbacks).hasValue(1);
  }

  @Test
  void aPromotionThatGoesOnAloneIsCountedOnceThoughItHoldsTheLock() {
    goAlone();
    OperationContext context = node.engine.context();
    NodeLock lock =
        NodeLock.acquire(context.stateDirectory(), "maindb", "i-1", "promote", node.time);
    try (lock) {
      assertThat(replicas.await(Set.of())).succeedsWithin(ofSeconds(30)).isEqualTo(true);
    }
    assertThat(node.server.steps).containsExactly("await []");
    assertThat(node.samples.counters().asynchronousFallbacks).hasValue(1);

    node.promotion.cancel();
    assertThat(change(replicas)).isTrue();
    assertThat(node.samples.counters().asynchronousFallbacks).hasValue(1);
  }

  @Test
  void aPromotionThatCannotGoOnAloneSaysWhy() {
    goAlone();
    node.server.failing.add("await []");

    assertThat(replicas.await(Set.of())).succeedsWithin(ofSeconds(30)).isEqualTo(false);

    assertThat(node.logged).anyMatch(line -> line.matches(".*not changed.*await \\[] fails.*"));
    assertThat(node.samples.counters().asynchronousFallbacks).hasValue(0);
  }

  @Test
  void commitsWaitOnlyIfTheEngineCanMakeThem() {
    assertThat(replicas.replicas()).isOne();

    node.server.canSynchronise = false;

    assertThat(waitingFor(1).replicas()).isZero();
  }

  @Test
  void replicasThatWereNotAskedYetAreNotTakenForGone() {
    assertThat(replicas.connected()).isEmpty();
    node.sampler.round();
    assertThat(replicas.connected()).isEmpty();

    node.server.others.remove("i-3");
    node.sample();

    assertThat(replicas.connected()).contains(Set.of("i-2"));
  }

  @Test
  void thePrimaryAloneCanTellThatNoReplicaIsConnected() {
    node.server.followers = List.of();

    node.sampler.round();
    node.sampler.round();

    assertThat(replicas.connected()).contains(Set.of());
  }

  @Test
  void ifTheEngineCannotListItsReplicasAllThatAnswerAreConnected() {
    node.server.reportsPositions = false;

    node.sample();

    assertThat(replicas.connected()).contains(Set.of("i-2", "i-3"));
  }

  @Test
  void replicasThatStillTurnToANewPrimaryAreNotTakenForGone() {
    node.sample();
    node.promotion.order(claimedBy("i-1", 2), false);
    assertThat(replicas.connected()).isEmpty();

    node.promotion.cancel();
    node.pass(1);
    replicas.markPromoted();
    node.pass(2);
    assertThat(replicas.connected()).isEmpty();

    node.pass(1);
    assertThat(replicas.connected()).isPresent();
  }

  @Test
  void commitsDoNotWaitForTheOldPrimaryOfAPairToStart() {
    node.beginTerm();
    replicas.onTakeover(true);

    replicas.markPromoted();

    assertThat(replicas.connected()).contains(Set.of());
  }

  private void goAlone() {
    node.sample();
    node.promotion.order(claimedBy("i-1", 2), false);
    node.promotion.markServing();
    node.promotion.goAloneAfter(ofSeconds(0));
  }

  private SynchronousReplicas waitingFor(int count) {
    node.replicas = count;
    return new SynchronousReplicas(
        node.engine, node.samples, node.members, node.promotion, node.log);
  }

  private static boolean change(SynchronousReplicas replicas, String... instanceIds) {
    CompletableFuture<Boolean> done = replicas.await(Set.of(instanceIds));
    assertThat(done).succeedsWithin(ofSeconds(30));
    return done.join();
  }
}
