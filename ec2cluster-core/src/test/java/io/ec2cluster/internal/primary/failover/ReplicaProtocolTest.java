package io.ec2cluster.internal.primary.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.offered;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.internal.primary.failover.ScriptedNode.Fault;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica takes over only from a primary that can no longer accept writes. */
class ReplicaProtocolTest {
  private final ScriptedNode node = ScriptedNode.replica(0, "i-1", "i-3");

  @Test
  void aCandidateTakesOverWhenTheLeaseHasStoodStillForFailoverAfter() {
    assertTakesOverAfter(10);

    assertThat(node.heartbeat.holder()).contains("i-1");
    assertThat(node.record.token()).hasValue(2);
    assertThat(node.protocol().candidates()).containsOnly("i-3");
  }

  @Test
  void eachHeartbeatRestartsTheWait() {
    node.runFor(9);
    node.heartbeat = node.heartbeat.renewed(node.heartbeat.candidates(), "next");
    node.round();

    assertTakesOverAfter(10);
  }

  @Test
  void aLeaseThatWasGivenBackIsTakenAtOnce() {
    node.heartbeat = MadeUpHeartbeats.givenBack(node.heartbeat);

    assertTakesOverAfter(1);
  }

  @Test
  void aLeaseThatCannotBeReadIsNotOver() {
    node.leaseFault = Fault.UNREACHABLE;

    assertStaysOut(node);
  }

  @Test
  void aReplicaThatIsNotNamedStaysOut() {
    assertStaysOut(ScriptedNode.replica(0, "i-3"));
  }

  @Test
  void aReplicaThatMustNotBePromotedStaysOut() {
    node.priority = TakeoverPriority.NEVER;

    assertStaysOut(node);
  }

  @Test
  void aRecordWithoutATokenIsNotTakenOver() {
    node.record = publishedBy("i-2", 1);

    assertStaysOut(node);
  }

  @Test
  void aCandidateWithMoreDataGetsThreeSeconds() {
    node.priority = TakeoverPriority.LATER;

    assertTakesOverAfter(13);
  }

  @Test
  void aCandidateWithMoreDataAlsoGetsThemAfterTheLeaseWasGivenBack() {
    node.priority = TakeoverPriority.LATER;
    node.heartbeat = MadeUpHeartbeats.givenBack(node.heartbeat);
    node.round();

    assertTakesOverAfter(3);
  }

  @Test
  void aPromiseIsKept() {
    node.runFor(5);

    assertThat(node.protocol().promise(ScriptedNode.AFTER)).isTrue();

    assertTakesOverAfter(10);
  }

  @Test
  void aPromiseThatIsGivenDuringTheComparisonIsKept() {
    node.runFor(9);
    node.whileComparing = () -> assertThat(node.protocol().promise(ScriptedNode.AFTER)).isTrue();

    assertStaysOut(node);
  }

  @Test
  void nothingIsPromisedDuringOrAfterATakeover() {
    List<Boolean> promises = new ArrayList<>();
    node.beforeLeaseWrite = () -> promises.add(node.protocol().promise(ScriptedNode.AFTER));

    node.runFor(10);
    promises.add(node.protocol().promise(ScriptedNode.AFTER));

    assertThat(promises).containsExactly(false, false);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE_LOST", "ANSWER_LOST"})
  void theRecordIsNotTouchedWithoutAConfirmedGrant(Fault fault) {
    node.leaseFault = fault;

    node.runFor(10);

    assertThat(node.recordWrites).isZero();
    assertThat(node.protocol().promise(ScriptedNode.AFTER)).isTrue();
  }

  @Test
  void aHeartbeatAtTheLastMomentStopsTheTakeover() {
    node.beforeLeaseWrite = () -> node.heartbeat = node.heartbeat.renewed(Set.of("i-1"), "late");

    node.runFor(10);

    assertThat(node.recordWrites).isZero();
  }

  @Test
  void aRecordThatWasDisarmedMeanwhileIsLeftAlone() {
    assertLosesTo(publishedBy("i-2", 1).rewritten("disarmed", OptionalLong.empty()));
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void aRecordWhoseGrantIsNoEarlierIsLeftAlone(long token) {
    assertLosesTo(claimedBy("i-3", 2).rewritten("later", OptionalLong.of(token)));
  }

  @Test
  void aRecordOfAnEarlierGrantThatArrivesLateIsReplaced() {
    node.beforeLeaseWrite = () -> node.record = node.record.rewritten("late", OptionalLong.of(1));

    assertTakesOverAfter(10);

    assertThat(node.protocol().role()).contains(node.record);
    assertThat(node.record.isOwnedBy("i-1")).isTrue();
  }

  @Test
  void aPromotionThatTheRulesForbidIsNotWritten() {
    node.promotionAllowed = false;

    node.runFor(10);

    assertThat(node.recordWrites).isZero();
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void anUnansweredWriteOfTheRecordIsTriedThreeTimesAndAllowsNoWrites() {
    node.recordFault = Fault.WRITE_LOST;

    node.runFor(10);

    assertThat(node.recordWrites).isEqualTo(3);
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void anUnansweredWriteIsNotRepeatedAfterHalfOfTheWriteLease() {
    node.recordFault = Fault.WRITE_LOST;
    node.beforeRecordWrite = () -> node.pass(5);

    node.runFor(10);

    assertThat(node.recordWrites).isOne();
  }

  @Test
  void aTakeoverWhoseAnswersWereLostIsFoundInTheRecord() {
    node.recordFault = Fault.ANSWER_LOST;
    node.runFor(10);
    node.recordFault = Fault.NONE;

    assertTakesOverAfter(1);
  }

  @Test
  void theWriteLeaseOfASuccessorBeginsWhenItAskedForTheGrant() {
    node.beforeRecordWrite = () -> node.pass(4);

    node.runFor(10);

    assertThat(node.left()).contains(ofSeconds(5));
  }

  @Test
  void theOnlyCandidateNeedsNoLimit() {
    ScriptedNode only = ScriptedNode.replica(0, "i-1");

    only.runFor(10);

    assertThat(only.hasEndlessLease()).isTrue();
  }

  @Test
  void aSuccessorKeepsTheCandidatesThatMayHaveTheLastCommit() {
    ScriptedNode waiting = ScriptedNode.replica(2, "i-1", "i-3");
    waiting.replicas = 1;
    waiting.fit = Set.of("i-3");
    waiting.synchronised = new CompletableFuture<>();

    waiting.runFor(12);

    assertThat(CandidateSet.by(waiting.heartbeat))
        .isEqualTo(new CandidateSet(Set.of("i-1", "i-3"), 2));
  }

  @Test
  void readingARecordThatNamesThisNodeAllowsNoWrites() {
    ScriptedNode named = new ScriptedNode();
    named.recordFault = Fault.WRITE_LOST;

    named.runFor(3);

    assertThat(named.acceptsWrites()).isFalse();
  }

  @Test
  void aNodeThatHasOfferedItsRoleDoesNotTakeItUpAgain() {
    ScriptedNode offering = new ScriptedNode();
    offering.record = offered("i-1", "i-2");

    assertStaysOut(offering);
  }

  @Test
  void aNodeThatWasPromotedByHandTakesTheRoleUpWhenItIsTold() {
    node.record = publishedBy("i-1", 2);
    node.runFor(1);
    assertThat(node.recordReads).as("reads while the heartbeat lease lasts").isOne();

    node.protocol().onPromoted();

    assertTakesOverAfter(1);
  }

  @Test
  void theRecordIsReadNowAndThenWhileNobodyRenewsTheLease() {
    ScriptedNode unnamed = ScriptedNode.replica(0, "i-3");
    unnamed.runFor(19);
    assertThat(unnamed.recordReads).isEqualTo(2);

    unnamed.record = publishedBy("i-1", 2);
    unnamed.runFor(1);

    assertThat(unnamed.acceptsWrites()).isTrue();
  }

  @Test
  void nobodyTakesARecordInTheZoneThatAnEarlierAgentHasArmed() {
    ScriptedNode candidate = ScriptedNode.replica(0, "i-1");
    candidate.holdsRole = false;

    candidate.runFor(30);

    assertThat(candidate.heartbeat.holder()).contains("i-2");
  }

  @Test
  void aNewAgentDoesNotReviveAnExpiredWriteLease() {
    ScriptedNode primary = restartedPrimary();
    primary.pass(9);

    primary.round();

    assertThat(primary.acceptsWrites()).isFalse();
  }

  @Test
  void aNewAgentDoesNotRenewTheLeaseOfAnotherNode() {
    ScriptedNode primary = restartedPrimary();
    primary.heartbeat = primary.heartbeat.takenOver("i-2", Instant.EPOCH, "taken");

    primary.runFor(1);

    assertThat(primary.heartbeat.nonce()).isEqualTo("taken");
    assertThat(primary.left()).contains(ofSeconds(8));
  }

  @Test
  void aTakeoverIsPreparedOnceAndComparesAgainWhenTheLeaseIsOver() {
    node.runFor(9);
    assertThat(node.recordReads).isEqualTo(2);
    node.priority = TakeoverPriority.NEVER;

    node.runFor(1);

    assertThat(node.recordReads).isEqualTo(2);
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void aRecordThatCannotBeReadIsNotTakenOver() {
    node.recordFault = Fault.UNREACHABLE;

    assertStaysOut(node);
  }

  @Test
  void aNewAgentTakesUpTheRoleThatItHasInherited() {
    ScriptedNode primary = restartedPrimary();
    primary.recordFault = Fault.NONE;

    primary.round();

    assertThat(primary.protocol().role()).isPresent();
  }

  @Test
  void aReadingOfAnotherThreadGivesAReplicaNoRole() {
    node.protocol().onRecord(publishedBy("i-1", 2));

    assertThat(node.protocol().role()).isEmpty();
  }

  /** Its new agent cannot reach the role record. */
  private static ScriptedNode restartedPrimary() {
    ScriptedNode primary = ScriptedNode.primary("i-2");
    primary.restartAgent();
    primary.recordFault = Fault.UNREACHABLE;
    return primary;
  }

  private void assertTakesOverAfter(int seconds) {
    node.runFor(seconds - 1);
    assertThat(node.acceptsWrites()).as("a second too early").isFalse();
    node.runFor(1);
    assertThat(node.acceptsWrites()).as("after %d s", seconds).isTrue();
  }

  private void assertLosesTo(RoleRecord other) {
    node.beforeLeaseWrite = () -> node.record = other;

    node.runFor(10);

    assertThat(node.record).isEqualTo(other);
    assertThat(node.acceptsWrites()).isFalse();
  }

  private static void assertStaysOut(ScriptedNode replica) {
    Heartbeat before = replica.heartbeat;

    replica.runFor(60);

    assertThat(replica.heartbeat).isEqualTo(before);
    assertThat(replica.acceptsWrites()).isFalse();
  }
}
