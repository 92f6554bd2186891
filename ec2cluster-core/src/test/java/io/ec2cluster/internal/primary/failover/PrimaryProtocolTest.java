package io.ec2cluster.internal.primary.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.internal.primary.failover.ScriptedNode.Fault;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The primary accepts writes only while no other node can have taken over. */
class PrimaryProtocolTest {
  private static final RoleRecord SUCCESSOR =
      claimedBy("i-2", 2).rewritten("taken", OptionalLong.of(2));

  private final ScriptedNode node = ScriptedNode.primary("i-2", "i-3");

  @Test
  void writesEndBeforeTheHeartbeatLeaseOfAPrimaryThatIsCutOff() {
    node.cutOff();

    node.runFor(8);
    assertThat(node.protocol().role()).isPresent();
    assertThat(node.protocol().candidates()).containsOnly("i-2", "i-3");

    node.runFor(1);
    assertThat(node.acceptsWrites()).isFalse();
    assertThat(node.protocol().role()).isEmpty();
    assertThat(node.protocol().candidates()).isEmpty();
  }

  @Test
  void aHeartbeatExtendsTheLeaseFromWhenItWasSent() {
    node.beforeLeaseWrite = () -> node.pass(2);

    node.runFor(1);

    assertThat(node.left()).contains(ofSeconds(7));
    assertThat(node.record.token()).hasValue(1);
  }

  @Test
  void aPrimaryThatWakesAfterItsLeaseSendsNoHeartbeat() {
    Heartbeat last = node.heartbeat;
    node.recordFault = Fault.UNREACHABLE;
    node.pass(9);

    node.round();

    assertThat(node.heartbeat).isEqualTo(last);
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void aHeartbeatThatMayHaveNamedACandidateLimitsTheLease() {
    ScriptedNode alone = ScriptedNode.primary();
    alone.leaseFault = Fault.WRITE_LOST;
    alone.runFor(1);
    assertThat(alone.hasEndlessLease()).isTrue();

    alone.fit = Set.of("i-2");
    alone.runFor(1);

    assertThat(alone.left()).contains(ofSeconds(9));
  }

  @Test
  void onlyAConfirmedHeartbeatWithoutCandidatesLiftsTheLimit() {
    node.fit = Set.of();
    node.leaseFault = Fault.WRITE_LOST;
    node.runFor(1);
    assertThat(node.left()).contains(ofSeconds(8));

    node.leaseFault = Fault.NONE;
    node.runFor(1);

    assertThat(node.hasEndlessLease()).isTrue();
    assertThat(node.protocol().candidates()).isEmpty();
  }

  @Test
  void promisesExtendTheLeaseOnlyIfEveryCandidateGivesOne() {
    node.cutOff();
    node.promising = Set.of("i-2");
    node.runFor(1);
    assertThat(node.left()).contains(ofSeconds(8));

    node.promising = Set.of("i-2", "i-3");
    node.runFor(1);

    assertThat(node.left()).contains(ofSeconds(9));
  }

  @Test
  void aCandidateOfAnUnansweredHeartbeatHasToPromiseToo() {
    node.leaseFault = Fault.ANSWER_LOST;
    node.fit = Set.of("i-4");
    node.promising = Set.of("i-2", "i-3");
    node.runFor(1);
    assertThat(node.left()).contains(ofSeconds(8));

    node.promising = Set.of("i-4");
    node.runFor(1);

    assertThat(node.left()).contains(ofSeconds(7));
  }

  @Test
  void promisesOfCandidatesThatHaveFallenBehindExtendNothing() {
    node.cutOff();
    node.promising = Set.of("i-2", "i-3");
    node.caughtUp = false;

    node.runFor(1);

    assertThat(node.left()).contains(ofSeconds(8));
  }

  @Test
  void aRecordInTheZoneIsDisarmedAndArmedAgainOnlyInTheTable() {
    node.holdsRole = false;
    node.runFor(5);
    assertThat(node.record.token()).isEmpty();
    assertThat(node.heartbeat.holder()).contains("i-1");
    assertThat(node.heartbeat.candidates()).isEmpty();
    assertThat(node.hasEndlessLease()).isTrue();

    int writes = node.recordWrites;
    node.runFor(5);
    assertThat(node.recordWrites).isEqualTo(writes);

    node.holdsRole = true;
    node.runFor(1);
    assertThat(node.record.token()).hasValue(node.heartbeat.token());
    assertThat(node.heartbeat.candidates()).isNotEmpty();
  }

  @Test
  void aDisarmingThatIsNotConfirmedLiftsNothingAndIsRepeated() {
    node.heartbeat = node.heartbeat.takenOver("i-2", Instant.EPOCH, "taken");
    node.recordFault = Fault.ANSWER_LOST;
    node.runFor(1);
    assertThat(node.left()).contains(ofSeconds(8));

    node.recordFault = Fault.NONE;
    node.runFor(1);
    assertThat(node.left()).as("the earlier write was found").contains(ofSeconds(7));

    node.runFor(1);
    assertThat(node.hasEndlessLease()).isTrue();
  }

  @Test
  void aSuccessorThatLosesTheLeaseStopsAndLeavesItsClaimArmed() {
    ScriptedNode successor = ScriptedNode.replica(0, "i-1", "i-3");
    successor.runFor(11);
    assertThat(successor.acceptsWrites()).isTrue();
    successor.heartbeat = successor.heartbeat.takenOver("i-3", Instant.EPOCH, "taken");

    successor.runFor(1);

    assertThat(successor.acceptsWrites()).isFalse();
    assertThat(successor.record.token()).isPresent();
  }

  @Test
  void writesEndAtOnceWhenAnotherNodeHasTheLeaseAndTheRecord() {
    Heartbeat taken = node.heartbeat.takenOver("i-2", Instant.EPOCH, "taken");
    node.heartbeat = taken;
    node.record = SUCCESSOR;

    node.runFor(1);

    assertThat(node.acceptsWrites()).isFalse();
    assertThat(node.heartbeat).isEqualTo(taken);
    assertThat(node.record).isEqualTo(SUCCESSOR);
  }

  @Test
  void promisesDoNotOutweighALeaseThatAnotherNodeHolds() {
    node.heartbeat = node.heartbeat.takenOver("i-2", Instant.EPOCH, "taken");
    node.recordFault = Fault.UNREACHABLE;
    node.promising = Set.of("i-2", "i-3");

    node.runFor(1);

    assertThat(node.left()).contains(ofSeconds(8));
  }

  @Test
  void aHeartbeatWhoseAnswerWasLostIsFollowedByTheNext() {
    node.leaseFault = Fault.ANSWER_LOST;
    node.runFor(1);
    node.leaseFault = Fault.NONE;

    node.runFor(1);

    assertThat(node.left()).contains(ofSeconds(9));
    assertThat(node.heartbeat.candidates()).containsOnly("i-2", "i-3");
  }

  @Test
  void noHeartbeatIsRepeatedOnceTheWriteLeaseIsOver() {
    Heartbeat paused = node.heartbeat.paused(Optional.of(Instant.MAX), "paused");
    node.heartbeat = paused;
    node.recordFault = Fault.UNREACHABLE;
    node.beforeLeaseWrite = () -> node.pass(9);

    node.round();

    assertThat(node.heartbeat).isEqualTo(paused);
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void nobodyIsNamedWhileAPersonHasPausedFailover() {
    node.heartbeat = node.heartbeat.paused(Optional.of(Instant.EPOCH.plusSeconds(3)), "paused");

    for (int second = 1; second < 3; second++) {
      node.runFor(1);
      assertThat(node.heartbeat.candidates()).isEmpty();
    }

    node.runFor(1);
    assertThat(node.heartbeat.candidates()).isNotEmpty();
  }

  @Test
  void heartbeatsCarryTheFloorAndKeepItWhileNoneIsKnown() {
    node.minimumPosition = Optional.of(Standings.at(100));
    node.runFor(1);
    node.minimumPosition = Optional.empty();

    node.runFor(1);

    assertThat(node.heartbeat.minimumPosition()).contains(Standings.at(100));
  }

  @Test
  void neitherANodeWithoutAnAgentNorThePrimaryAloneIsNamed() {
    node.withoutAgent = Set.of("i-3");
    node.runFor(1);
    assertThat(node.heartbeat.candidates()).containsOnly("i-2");

    node.fit = Set.of("i-1");
    node.runFor(1);
    assertThat(node.heartbeat.candidates()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void nobodyIsNamedUntilBothStoresHaveConfirmedTheGrant(Fault fault) {
    ScriptedNode fresh = new ScriptedNode();
    fresh.fit = Set.of("i-2");
    fresh.round();

    fresh.leaseFault = fault;
    fresh.runFor(1);
    assertThat(fresh.record.token()).isEmpty();

    fresh.leaseFault = Fault.NONE;
    fresh.recordFault = fault;
    fresh.runFor(1);
    assertThat(fresh.heartbeat.candidates()).isEmpty();

    fresh.recordFault = Fault.NONE;
    fresh.runFor(2);
    assertThat(fresh.record.token()).hasValue(fresh.heartbeat.token());
  }

  @Test
  void aGrantThatAnotherNodeHasWonArmsNothing() {
    ScriptedNode fresh = new ScriptedNode();
    fresh.round();
    fresh.beforeLeaseWrite = () -> fresh.heartbeat = MadeUpHeartbeats.of("i-2", 0);

    fresh.round();

    assertThat(fresh.record.token()).isEmpty();
  }

  @Test
  void writesEndIfArmingFindsTheRecordOfAnotherNode() {
    ScriptedNode fresh = new ScriptedNode();
    fresh.round();
    fresh.record = SUCCESSOR;

    fresh.round();

    assertThat(fresh.acceptsWrites()).isFalse();
  }

  @Test
  void theLeaseOfAFailedEngineIsGivenBackAfterItHasStopped() {
    node.illness = Optional.of(TakeoverCause.HUNG);
    node.stops = () -> !node.acceptsWrites() && node.heartbeat.isHeldBy("i-1");

    node.runFor(1);

    assertThat(node.heartbeat.holder()).isEmpty();
    assertThat(node.heartbeat.cause()).contains(TakeoverCause.HUNG);
  }

  @Test
  void theLeaseIsKeptUnlessTheEngineIsProvenStopped() {
    node.illness = Optional.of(TakeoverCause.HUNG);
    node.stops = () -> false;

    node.runFor(1);

    assertThat(node.heartbeat.holder()).contains("i-1");
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void aNodeThatGaveUpLeavesTheOthersTimeBeforeItTakesTheRoleAgain() {
    node.illness = Optional.of(TakeoverCause.HUNG);
    node.round();

    node.runFor(19);
    assertThat(node.record.token()).isPresent();

    node.runFor(1);
    assertThat(node.acceptsWrites()).isTrue();
  }

  @Test
  void anEngineThatNobodyCanReplaceIsNotStopped() {
    ScriptedNode alone = ScriptedNode.primary();
    node.holdsRole = false;
    node.runFor(1);

    for (ScriptedNode irreplaceable : List.of(alone, node)) {
      irreplaceable.illness = Optional.of(TakeoverCause.HUNG);
      irreplaceable.runFor(1);
      irreplaceable.protocol().resign();
      assertThat(irreplaceable.protocol().onAgentExit()).isTrue();
      assertThat(irreplaceable.hasEndlessLease()).isTrue();
    }
  }

  @Test
  void aPrimaryResignsOnlyWhileItHasTheRole() {
    ScriptedNode late = ScriptedNode.primary("i-2");
    late.pass(9);

    for (ScriptedNode resigning : List.of(node, late)) {
      resigning.protocol().resign();
    }

    assertThat(node.heartbeat.cause()).contains(TakeoverCause.SHUTDOWN);
    assertThat(late.heartbeat.holder()).contains("i-1");
  }

  @Test
  void aPrimaryThatResignsAfterWaiversNamesItsCandidatesAgain() {
    node.waiving = node.fit;
    node.caughtUp = false;
    node.leaseFault = Fault.UNREACHABLE;
    node.runFor(1);
    assertThat(node.hasEndlessLease()).isTrue();
    node.leaseFault = Fault.NONE;

    node.protocol().resign();

    assertThat(node.heartbeat.holder()).isEmpty();
    assertThat(node.heartbeat.candidates()).isEqualTo(node.fit);
  }

  @Test
  void aPrimaryThatTooFewWaiversCouldNotSaveFreesThoseWhoGaveOne() {
    node.waiving = Set.of("i-2");
    node.caughtUp = false;
    node.cutOff();
    node.runFor(9);
    node.leaseFault = Fault.NONE;
    Waiver given = Waiver.after(node.heartbeat);

    node.stops = () -> false;
    node.protocol().onEngineDown(node.heartbeat);
    assertThat(given.covers(node.heartbeat)).isTrue();

    node.stops = () -> true;
    node.protocol().onEngineDown(node.heartbeat);
    assertThat(given.covers(node.heartbeat)).isFalse();
    assertThat(node.heartbeat.candidates()).isEqualTo(node.fit);
  }

  @Test
  void aSuccessorAsksForWaiversOnlyOnceItIsPublished() {
    ScriptedNode successor = ScriptedNode.replica(0, "i-1", "i-3");
    successor.runFor(10);
    successor.waiving = Set.of("i-3");
    successor.caughtUp = false;
    successor.cutOff();

    successor.runFor(1);
    assertThat(successor.left()).isPresent();

    successor.published = true;
    successor.runFor(1);
    assertThat(successor.hasEndlessLease()).isTrue();
  }

  @Test
  void waiversStandIfThePrimaryHasGoneOnBecauseOfThem() {
    node.waiving = node.fit;
    node.caughtUp = false;
    node.cutOff();
    node.runFor(20);
    node.protocol().onRoleGivenUp();
    node.leaseFault = Fault.NONE;

    node.protocol().onEngineDown(node.heartbeat);

    assertThat(node.heartbeat.holder()).contains("i-1");
  }

  @Test
  void anAgentThatEndsWithdrawsItsCandidates() {
    assertThat(node.protocol().onAgentExit()).isTrue();

    assertThat(node.heartbeat.candidates()).isEmpty();
    assertThat(node.record.token()).isPresent();
    assertThat(node.hasEndlessLease()).isTrue();
  }

  @Test
  void anAgentThatEndsDisarmsFailoverIfItCannotWithdrawThem() {
    node.heartbeat = node.heartbeat.takenOver("i-2", Instant.EPOCH, "taken");
    node.recordFault = Fault.UNREACHABLE;
    assertThat(node.protocol().onAgentExit()).isFalse();
    assertThat(node.hasEndlessLease()).isFalse();

    node.recordFault = Fault.NONE;
    assertThat(node.protocol().onAgentExit()).isTrue();
    assertThat(node.record.token()).isEmpty();
  }

  @Test
  void anAgentThatEndsAfterItsWriteLeaseDoesNotReviveIt() {
    node.pass(9);

    assertThat(node.protocol().onAgentExit()).isTrue();

    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void aRecordThatLostItsTokenByHandIsArmedAgain() {
    node.record = node.record.rewritten("by-hand", OptionalLong.empty());

    node.protocol().onRecord(node.record);
    node.runFor(2);

    assertThat(node.record.token()).hasValue(2);
  }

  /** As the {@code leave} of earlier releases writes it on a former primary. */
  @Test
  void aRecordThatLostItsTokenAndKeptItsNonceIsArmedAgain() {
    node.record = node.record.rewritten(node.record.nonce(), OptionalLong.empty());

    node.protocol().onRecord(node.record);
    node.runFor(2);

    assertThat(node.record.token()).hasValue(2);
  }

  @Test
  void aReadingIsAdoptedOnlyIfItNamesThisNode() {
    RoleRecord own = node.record.rewritten("by-hand", node.record.token());

    node.protocol().onRecord(own);
    node.protocol().onRecord(SUCCESSOR);
    node.record = own;
    node.runFor(2);

    assertThat(node.protocol().role()).contains(own);
  }

  @Test
  void commitsWaitForANewReplicaOnlyAfterAConfirmedHeartbeatNamesIt() {
    ScriptedNode waiting = synchronous("i-2");
    waiting.fit = Set.of("i-2", "i-3");
    waiting.leaseFault = Fault.WRITE_LOST;
    waiting.runFor(1);
    assertThat(waiting.awaited).containsExactly(Set.of("i-2"));

    waiting.leaseFault = Fault.NONE;
    waiting.runFor(1);

    assertThat(waiting.awaited).containsExactly(Set.of("i-2"), Set.of("i-2", "i-3"));
    assertThat(waiting.heartbeat.quorum()).isEqualTo(2);
  }

  @Test
  void theHeartbeatOfAnotherNodeChangesNoSynchronousReplicas() {
    ScriptedNode waiting = synchronous("i-2");
    waiting.fit = Set.of("i-3");
    waiting.heartbeat =
        waiting.heartbeat.granted("i-2", ScriptedNode.AFTER, Instant.EPOCH, "taken");
    waiting.recordFault = Fault.UNREACHABLE;

    waiting.runFor(1);

    assertThat(waiting.awaited).containsExactly(Set.of("i-2"));
  }

  @Test
  void commitsFollowTheReplicasWhileFailoverIsDisarmed() {
    ScriptedNode waiting = synchronous("i-2");
    waiting.holdsRole = false;
    waiting.runFor(1);
    waiting.leaseFault = Fault.UNREACHABLE;
    waiting.fit = Set.of("i-3");

    waiting.runFor(1);

    assertThat(waiting.awaited).endsWith(Set.of("i-3"));
  }

  @Test
  void aReadingWithoutATokenIsNoProofThatFailoverIsDisarmed() {
    ScriptedNode waiting = synchronous("i-2");
    waiting.cutOff();
    waiting.fit = Set.of("i-3");

    waiting.protocol().onRecord(waiting.record.rewritten("outdated", OptionalLong.empty()));
    waiting.runFor(1);

    assertThat(waiting.awaited).containsExactly(Set.of("i-2"));
  }

  @Test
  void whileCommitsWaitAllCandidatesAreNamedOrNone() {
    ScriptedNode waiting = synchronous("i-2", "i-3");

    waiting.withoutAgent = Set.of("i-3");
    waiting.runFor(1);
    assertThat(CandidateSet.by(waiting.heartbeat))
        .isEqualTo(new CandidateSet(Set.of("i-2", "i-3"), 2));

    waiting.withoutAgent = Set.of("i-2", "i-3");
    waiting.runFor(1);
    assertThat(waiting.heartbeat.candidates()).isEmpty();
  }

  @Test
  void afterAPromotionByHandNobodyIsNamedUntilTheReplicasHaveAllCommits() {
    ScriptedNode waiting = synchronous("i-2");
    waiting.synchronised = new CompletableFuture<>();
    waiting.record = publishedBy("i-1", 3).rewritten("by-hand", waiting.record.token());

    waiting.protocol().onRecord(waiting.record);
    waiting.runFor(2);

    assertThat(waiting.heartbeat.candidates()).isEmpty();
  }

  /** A primary whose commits wait for one of these replicas. */
  private static ScriptedNode synchronous(String... replicas) {
    ScriptedNode waiting = new ScriptedNode();
    waiting.replicas = 1;
    waiting.fit = Set.of(replicas);
    waiting.runFor(3);
    assertThat(waiting.heartbeat.candidates()).containsOnly(replicas);
    return waiting;
  }
}
