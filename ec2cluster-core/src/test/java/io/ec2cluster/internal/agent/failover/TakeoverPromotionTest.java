package io.ec2cluster.internal.agent.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.primary.transfer.Promotion;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the engine is promoted after a takeover, and when the role is given up instead. */
class TakeoverPromotionTest {
  private final NodeInMemory node;
  private final TakeoverPromotion promotion;
  private final RoleRecord taken;

  TakeoverPromotionTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsReplica();
    promotion = node.promotion;
    taken = node.claim();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aClaimIsPromotedOnce() {
    promotion.order(taken, false);
    assertThat(promotion.isDue()).isTrue();
    assertThat(promotion.isRequested()).isFalse();

    assertThat(attempt()).isTrue();
    promotion.order(taken, false);

    assertThat(node.server.running).contains(Role.PRIMARY);
    assertThat(promotion.isPending()).isFalse();
  }

  @Test
  void nothingIsPromotedWithoutAClaim() {
    promotion.order(publishedBy("i-1", 2), false);

    assertThat(promotion.isDue()).isFalse();
    assertThat(attempt()).isTrue();
    assertThat(node.attempts).isEmpty();
    assertThatThrownBy(promotion::request).isInstanceOf(RefusedException.class);
  }

  @Test
  void nothingIsPromotedAfterTheWriteLease() {
    promotion.order(taken, false);
    node.pass(60);

    assertThat(attempt()).isFalse();

    assertThat(node.server.steps).isEmpty();
    assertThat(promotion.isRequested()).isFalse();
    assertThat(new StoredRoleState(node.engine.context()).obstacle()).isPresent();
  }

  @Test
  void anEarlierAgentMayHaveBegunThePromotionOfAClaimWithoutAToken() {
    promotion.order(taken.rewritten("disarmed", OptionalLong.empty()), false);

    assertThat(promotion.isRequested()).isTrue();
  }

  @Test
  void aCancellationInterruptsTheAttempt() {
    AtomicBoolean interrupted = new AtomicBoolean();
    promotion.order(taken, false);
    node.server.whilePromoting =
        () -> {
          promotion.cancel();
          interrupted.set(Thread.currentThread().isInterrupted());
        };

    assertThat(attempt()).isTrue();

    assertThat(interrupted).isTrue();
  }

  @Test
  void aSecondAttemptReadsTheRecordAgain() {
    node.server.failing.add("promote");

    failFor(1);

    assertThat(node.attempts).containsExactly(Optional.of("taken"), Optional.empty());
  }

  @Test
  void anUntouchedReplicaGivesUpAfterTenSecondsAndKeepsRunning() {
    node.hasSuccessor = false;
    node.beforeTable = NodeInMemory.outage();
    failFor(9);
    assertThat(promotion.hasFailed()).isFalse();

    node.pass(1);

    assertThat(attempt()).isTrue();
    assertThat(promotion.hasFailed()).isTrue();
    assertThat(node.writeLease.isRetired()).isTrue();
  }

  @Test
  void anEngineThatWasAskedToPromoteItselfStaysUnderItsWriteLease() {
    node.server.failing.add("promote");

    failFor(10);

    assertThat(promotion.hasFailed()).isTrue();
    assertThat(promotion.isRequested()).isTrue();
    assertThat(node.writeLease.isRetired()).isFalse();
  }

  @Test
  void aPromotionThatWasGivenUpIsTriedAgainOnlyByANewOrder() {
    node.server.failing.add("promote");
    failFor(10);
    node.server.failing.clear();

    assertThat(attempt()).isTrue();
    assertThat(promotion.isDue()).isFalse();
    assertThat(node.server.steps).isEmpty();

    promotion.order(taken, false);
    assertThat(promotion.isDue()).isTrue();
  }

  @Test
  void theOnlyCandidateNeverGivesUpAPromotionThatHasBegun() {
    node.hasSuccessor = false;
    node.server.failing.add("promote");
    assertThat(promotion.isLastResort()).isFalse();

    failFor(10);

    assertThat(promotion.isDue()).isTrue();
    assertThat(promotion.isLastResort()).isTrue();
  }

  @Test
  void anEngineThatIsNotKnownToBeAReplicaKeepsTheRoleAndItsWriteLease() {
    node.beforeTable = NodeInMemory.outage();
    node.server.running = Optional.of(Role.PRIMARY);

    failFor(10);

    assertThat(promotion.isDue()).isTrue();
    assertThat(node.writeLease.isRetired()).isFalse();
  }

  @Test
  void theFailureOfAnEarlierOrderDoesNotEndALaterOne() {
    node.beforeTable = NodeInMemory.outage();
    failFor(9);
    node.pass(1);
    node.beforeTable =
        () -> {
          promotion.order(taken.rewritten("later", OptionalLong.of(3)), false);
          NodeInMemory.outage().run();
        };

    assertThat(attempt()).isFalse();

    assertThat(node.writeLease.isRetired()).isFalse();
  }

  @Test
  void aReplicaWithoutRoomIsNotPromotedByHand(@TempDir Path data) {
    node.write(publishedBy("i-2", 3));
    node.server.directories = List.of(data);
    node.inodes = Optional.of("0 1000");
    Promotion.Proof byHand = new Promotion.WithoutHeartbeats(PromoteOptions.plain());

    Report report =
        node.engine.run(
            RoleOperations.promotion(
                node.server, byHand, Optional.empty(), Optional.empty(), (event, record) -> {}));

    assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(report.message()).contains("make room there");
  }

  /** Makes two attempts, so many seconds apart. */
  private void failFor(int seconds) {
    promotion.order(taken, false);
    assertThat(attempt()).isFalse();
    node.pass(seconds);
    assertThat(attempt()).isEqualTo(promotion.hasFailed());
  }

  /** Returns whether no further attempt is due. */
  private boolean attempt() {
    return promotion.attempt().isEmpty() || !promotion.isDue();
  }
}
