package io.ec2cluster.internal.agent.rules;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.handedOverTo;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.invitedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.offered;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.releasedBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Notes;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Every row of the table, without threads: what is done, when, and for which reason. */
class NodeRulesTest {
  private final RuledNode primary = RuledNode.primary();
  private final RuledNode replica = RuledNode.replica();

  @Test
  void nothingIsDoneWhileAllIsHealthy() {
    assertThat(primary.next()).isEqualTo("never: there is nothing to do");
    assertThat(replica.next()).isEqualTo("never: there is nothing to do");
  }

  @Test
  void aReplicaThatWasPromotedPastUsIsKilledWhateverRuns() {
    replica.requests.add(Request.TASK);
    assertThat(replica.next()).startsWith("RUN_TASK after 1 s");

    replica.is(ServerState.PRIMARY).hears();

    assertThat(replica.next())
        .isEqualTo(
            "FENCE after 3 s: the server here runs as a primary, although i-2 is the "
                + "primary: the watchdog kills this server");
  }

  @Test
  void aServerThatNeverWasAMemberIsNotKilled() {
    replica.is(ServerState.PRIMARY).hears();
    replica.restartAgent();

    assertThat(replica.next()).startsWith("never");
  }

  @Test
  void aPrimaryIsDemotedAfterTwoReadingsInARow() {
    primary.reads(publishedBy("i-2", 2));

    assertThat(primary.decide().action()).isEqualTo(NodeAction.WAIT);
    assertThat(primary.decide(true).action()).isEqualTo(NodeAction.WAIT);
    assertThat(primary.next())
        .startsWith("DEMOTE after 1 s: i-2 (10.0.0.2:5432) has replaced this node");
  }

  @Test
  void neitherAClaimNorAnOldEpochDemotes() {
    assertThat(primary.reads(claimedBy("i-2", 2)).next()).startsWith("never");
    assertThat(primary.reads(publishedBy("i-2", 1)).next()).startsWith("never");
  }

  @Test
  void aDemotionCancelsEvenAPromotion() {
    primary.requests.add(Request.PROMOTION);
    assertThat(primary.next()).startsWith("PROMOTE");

    assertThat(primary.reads(publishedBy("i-2", 2)).next()).startsWith("CANCEL after 2 s");
    primary.ends(Result.POSTPONED);
    assertThat(primary.next()).startsWith("DEMOTE after 1 s");
  }

  @Test
  void aPromotionCancelsATaskAtOnce() {
    replica.requests.add(Request.TASK);
    assertThat(replica.next()).isEqualTo("RUN_TASK after 1 s: a task is due");

    replica.requests.add(Request.PROMOTION);

    assertThat(replica.next()).startsWith("CANCEL after 1 s");
    replica.ends(Result.POSTPONED);
    assertThat(replica.next())
        .isEqualTo("PROMOTE after 1 s: this node is taking over as the primary");
    assertThat(replica.next()).isEqualTo("never: this node is taking over as the primary");
  }

  @Test
  void aPromotionCancelsARequestedRestart() {
    replica.requests.add(Request.RESTART);
    assertThat(replica.next()).isEqualTo("RESTART after 1 s: a restart is requested");
    replica.requests.add(Request.PROMOTION);
    assertThat(replica.next()).startsWith("CANCEL after 1 s");
  }

  @Test
  void aRequestedHandoverIsNotCancelledBecauseTheRoleHasMoved() {
    primary.requests.add(Request.HANDOVER);
    assertThat(primary.next()).startsWith("HAND_OVER after 1 s");
    assertThat(primary.reads(publishedBy("i-2", 2)).next()).startsWith("never");
  }

  @Test
  void aStoppedServerIsBroughtBackOnlyAfterAPlannedStop() {
    assertThat(primary.is(ServerState.STOPPED).next()).startsWith("never");
    primary.requests.add(Request.RETURN);
    assertThat(primary.next()).startsWith("BRING_BACK after 1 s");
  }

  @Test
  void anInvitationIsAcceptedOnlyIfItNamesThisNode() {
    assertThat(replica.reads(invitedBy("i-2")).next()).startsWith("never");
    assertThat(replica.reads(invitedBy("i-2", Optional.of("i-3"))).next()).startsWith("never");
    assertThat(replica.reads(invitedBy("i-2", Optional.of("i-1"))).next())
        .isEqualTo("TAKE_OFFER after 1 s: handover: this node is asked to become the primary");
  }

  @Test
  void anOfferIsTakenByItsCandidateAlone() {
    assertThat(replica.reads(offered("i-2", "i-3")).next()).startsWith("never");
    assertThat(replica.reads(offered("i-2", "i-1")).next())
        .isEqualTo("TAKE_OFFER after 1 s: handover: this node becomes the primary");
  }

  @Test
  void afterAFailureThePrimaryHasTimeToTakeItsOfferBackButANewOneDoesNotWait() {
    assertThat(replica.reads(offered("i-2", "i-1")).next()).startsWith("TAKE_OFFER after 1 s");
    replica.ends(Result.FAILED);
    assertThat(replica.next()).startsWith("TAKE_OFFER after 5 s");
    replica.ends(Result.FAILED);

    assertThat(replica.reads(offered("i-2", "i-1").rewritten("next", OptionalLong.empty())).next())
        .startsWith("TAKE_OFFER after 1 s");
  }

  @Test
  void anInvitationIsWithdrawnAsSoonAsItsCommandIsGone() {
    assertThat(primary.reads(invitedBy("i-1")).next()).startsWith("WITHDRAW after 1 s");
    primary.ends(Result.POSTPONED);
    assertThat(primary.next()).startsWith("WITHDRAW after 1 s");
  }

  @Test
  void aTokenIsRemovedOnceFailoverIsNoLongerAutomatic() {
    primary.hears();
    assertThat(primary.next()).startsWith("never");

    primary.automatic = false;

    assertThat(primary.next()).startsWith("DISARM after 1 s: failover is no longer automatic");
  }

  @Test
  void aPromotionThatARebootCutOffIsFinishedOnceTheOthersHadTheirTurn() {
    replica.reads(claimedBy("i-1", 2)).is(ServerState.CRASHED).restartAgent();

    assertThat(replica.next())
        .isEqualTo(
            "RESUME after 15 s: the promotion of this node was interrupted: the agent "
                + "continues it");
  }

  @Test
  void aTakeoverIsResumedAlsoIfTheServerIsAReplicaAgain() {
    replica.notes = new Notes(OptionalLong.of(2), false, false);
    assertThat(replica.reads(claimedBy("i-1", 2)).next()).as("by hand").startsWith("never");

    replica.hears();

    assertThat(replica.next()).startsWith("RESUME");
    replica.ends(Result.DONE);
    assertThat(replica.next()).startsWith("RESUME after 10 s");
  }

  @Test
  void aTakeoverThatCannotBeResumedSeeksASuccessor() {
    assertThat(fence(primary).reads(claimedBy("i-1", 2)).next()).startsWith("RESUME");
    primary.ends(Result.REFUSED);
    assertThat(primary.next()).as("a promotion by hand does not").startsWith("RESUME");
    primary.ends(Result.REFUSED);

    primary.hears();

    assertThat(primary.next()).startsWith("OFFER");
  }

  @Test
  void soDoesOneWhosePromotionFailsAfterACrash() {
    primary.reads(claimedBy("i-1", 2)).is(ServerState.CRASHED).requests.add(Request.PROMOTION);

    assertThat(actionsThatFail(primary, 10)).startsWith("PROMOTE").contains("OFFER");
  }

  @Test
  void aFencedPrimaryRejoinsAndIsCopiedOnlyIfThatIsRefused() {
    fence(primary).reads(publishedBy("i-2", 2));

    assertThat(primary.next()).startsWith("REJOIN after 1 s: i-2 (10.0.0.2:5432) is the primary");
    primary.ends(Result.FAILED);
    assertThat(primary.next()).startsWith("REJOIN after 5 s");
    primary.ends(Result.REFUSED);
    assertThat(primary.next())
        .startsWith("COPY after 10 s: this node could not rejoin with its own data");
  }

  @Test
  void aRejoinThatFailsAgainAndAgainLeadsToOneCopy() {
    fence(primary).reads(publishedBy("i-2", 2));

    assertThat(actionsThatFail(primary, 6))
        .containsExactly("REJOIN", "REJOIN", "REJOIN", "COPY", "REJOIN", "REJOIN");
  }

  @Test
  void aPrimaryWhoseStartIsRefusedSeeksASuccessorAndGoesOnTrying() {
    assertThat(fence(primary).next()).startsWith("START");
    primary.ends(Result.FAILED);
    assertThat(primary.next()).startsWith("START");
    primary.ends(Result.REFUSED);

    assertThat(primary.next())
        .isEqualTo(
            "OFFER after 1 s: the server must not start as the primary from its own "
                + "files: the agent looks for a replica with newer data");
    primary.ends(Result.DONE);
    assertThat(primary.next()).startsWith("START");
  }

  @Test
  void aReplicaThatNeverStartsIsCopiedOnce() {
    replica.is(ServerState.CRASHED);
    assertThat(actionsThatFail(replica, 4)).containsExactly("START", "START", "START", "COPY");

    replica.notes = new Notes(OptionalLong.of(1), true, false);

    assertThat(replica.next()).startsWith("REJOIN");
  }

  @Test
  void aReplicaThatStartsAndCrashesAgainIsNotCopied() {
    replica.is(ServerState.CRASHED);
    for (int crash = 0; crash < 6; crash++) {
      assertThat(replica.next()).startsWith("START");
      replica.ends(Result.DONE);
    }
  }

  @Test
  void aServerThatWaitsForTheLogOfAReplacedPrimaryRejoinsTheNewOne() {
    assertThat(fence(primary).reads(publishedBy("i-2", 2)).next()).startsWith("REJOIN");
    primary.is(ServerState.STARTING).reads(publishedBy("i-3", 3)).decide();
    primary.ends(Result.FAILED);

    assertThat(primary.next())
        .isEqualTo(
            "REJOIN after 9 s: the server here has not answered since i-3 (10.0.0.3:5432)"
                + " became the primary: the agent makes it a replica of that node");
  }

  @Test
  void aLongRecoveryIsInterruptedOnlyOnceAndOnlyForANewPrimary() {
    assertThat(replica.is(ServerState.STARTING).next()).startsWith("never");

    assertThat(replica.reads(publishedBy("i-3", 2)).next()).startsWith("REJOIN");
    replica.ends(Result.FAILED);
    assertThat(replica.next()).startsWith("never");
  }

  private static List<String> actionsThatFail(RuledNode node, int count) {
    List<String> actions = new ArrayList<>();
    while (actions.size() < count) {
      actions.add(node.next().replaceFirst(" .*", ""));
      node.ends(Result.FAILED);
    }
    return actions;
  }

  @Test
  void aCrashedFormerPrimaryRejoinsAfterInitHadItsTurn() {
    primary.leads = false;
    primary.reads(publishedBy("i-2", 2)).is(ServerState.CRASHED).restartAgent();

    assertThat(primary.next()).startsWith("REJOIN after 15 s");
  }

  @Test
  void aCrashedPrimaryThatNobodyCanReplaceIsStartedWithGrowingPauses() {
    primary.candidates = 0;
    assertThat(primary.is(ServerState.CRASHED).next())
        .isEqualTo(
            "START after 3 s: the server is down, and the role record still names this node: "
                + "the agent tries to start it");

    List<String> pauses = new ArrayList<>();
    for (int start = 0; start < 8; start++) {
      primary.ends(Result.DONE);
      pauses.add(primary.next().replaceAll("\\D", ""));
    }

    assertThat(pauses).containsExactly("2", "4", "8", "16", "32", "64", "120", "120");
  }

  @Test
  void aServerThatHasRunForAMinuteIsStartedAtOnceAgain() {
    for (int crash = 0; crash < 5; crash++) {
      assertThat(replica.is(ServerState.CRASHED).next())
          .isEqualTo("START after 3 s: the replica has crashed: it is started again");
      replica.ends(Result.DONE);
      assertThat(replica.is(ServerState.REPLICA).next()).startsWith("FOLLOW after 1 s");
      replica.ends(Result.DONE);
      assertThat(replica.next()).startsWith("never");
    }
  }

  @Test
  void aCrashedPrimaryLeavesItsCandidatesTimeToTakeOver() {
    assertThat(primary.is(ServerState.CRASHED).next())
        .isEqualTo("never: the server is down: the init system or a takeover goes first");

    assertThat(fence(primary).next()).startsWith("START after 15 s");
  }

  @Test
  void anOfferThatNobodyTakesIsTakenBack() {
    primary.leads = false;

    assertThat(primary.reads(offered("i-1", "i-2")).is(ServerState.STOPPED).next())
        .startsWith(
            "START after 15 s: no replica has completed the handover: this node becomes the primary again");
  }

  @Test
  void aServerThatAPersonHasStoppedStaysStopped() {
    primary.candidates = 0;
    String stays = "never: the server was stopped, and stays so until 'ec2cluster init'";

    assertThat(primary.is(ServerState.STOPPED).next()).isEqualTo(stays);
    assertThat(primary.reads(publishedBy("i-2", 2)).next()).isEqualTo(stays);
    assertThat(replica.is(ServerState.STOPPED).next()).isEqualTo(stays);
  }

  @Test
  void aRoleThatTheCandidateHasGivenBackIsTakenAgain() {
    assertThat(
            primary
                .is(ServerState.STOPPED)
                .reads(releasedBy("i-1").rewritten("back", OptionalLong.of(2)))
                .next())
        .contains("START", "given the handover up");
  }

  @Test
  void withoutATokenOnlyANodeThatMayHaveOfferedTheRoleTakesItAgain() {
    primary.reads(MadeUpRecords.givenBackTo("i-1"));
    primary.leads = false;
    assertThat(primary.is(ServerState.STOPPED).next()).startsWith("never");
    assertThat(primary.is(ServerState.CRASHED).next()).contains("START", "given the handover up");
  }

  @Test
  void aCrashedPrimaryThatStillSendsHeartbeatsTakesItsOfferBack() {
    primary.candidates = 0;

    assertThat(primary.reads(MadeUpRecords.givenBackTo("i-1")).is(ServerState.CRASHED).next())
        .contains("START after 15 s", "given the handover up");
  }

  @Test
  void nothingIsStartedWithoutItsDataOrItsRole() {
    assertThat(fence(primary).is(ServerState.UNREADABLE).next()).startsWith("never");
    assertThat(primary.is(ServerState.CRASHED).reads(releasedBy("i-1")).next()).startsWith("never");
    assertThat(primary.reads(claimedBy("i-2", 2)).next()).startsWith("never");
  }

  @Test
  void nothingIsStartedDuringAPauseOrOnANodeThatHasLeft() {
    replica.is(ServerState.CRASHED).paused = true;
    assertThat(replica.next()).isEqualTo("never: the server is down, and failover is paused");

    replica.paused = false;
    replica.automatic = false;
    assertThat(replica.next()).isEqualTo("never: the server is down: 'ec2cluster init' starts it");

    replica.automatic = true;
    replica.notes = Notes.NONE;
    assertThat(replica.next()).startsWith("never");
  }

  @Test
  void aSampleFromBeforeTheLastActionStartsNothing() {
    assertThat(replica.is(ServerState.CRASHED).next()).startsWith("START");
    replica.sampled = false;
    replica.decide();

    replica.ends(Result.DONE);

    assertThat(replica.next()).isEqualTo("never: the state of the server is not known");
  }

  @Test
  void aReplicaFollowsEachNewPrimaryUntilThatHasSucceeded() {
    replica.notes = new Notes(OptionalLong.of(2), false, false);

    assertThat(replica.reads(publishedBy("i-3", 2)).next())
        .isEqualTo("FOLLOW after 1 s: the replica turns to i-3 (10.0.0.3:5432), epoch 2");
    replica.ends(Result.FAILED);
    assertThat(replica.next()).startsWith("FOLLOW after 5 s");
    replica.ends(Result.DONE);
    assertThat(replica.next()).startsWith("never");
  }

  @Test
  void whatWaitsForAReplacedPrimaryIsCancelled() {
    assertThat(replica.reads(publishedBy("i-3", 2)).next()).startsWith("FOLLOW");

    assertThat(replica.reads(publishedBy("i-4", 3)).next())
        .isEqualTo("CANCEL after 5 s: there is a new primary");
  }

  @Test
  void aStoppedPredecessorFinishesItsOwnPromotion() {
    replica.reads(claimedBy("i-1", 3)).is(ServerState.STOPPED).restartAgent();
    assertThat(replica.next()).startsWith("never");

    replica.requests.add(Request.RETURN);

    assertThat(replica.next()).startsWith("RESUME");
  }

  @Test
  void noTaskBeginsBetweenAnInvitationAndItsOffer() {
    replica.hears();
    assertThat(replica.reads(invitedBy("i-2", Optional.of("i-1"))).next()).startsWith("TAKE_OFFER");
    replica.ends(Result.FAILED);
    replica.requests.add(Request.TASK);

    assertThat(replica.decide().reason())
        .isEqualTo("handover: this node waits until the primary has stopped");
  }

  @Test
  void noTaskBeginsWhileATakeoverMayBeAhead() {
    replica.hears();
    IntStream.range(0, 3).forEach(second -> replica.decide());
    replica.requests.add(Request.TASK);

    assertThat(replica.decide().reason()).startsWith("the primary's heartbeat is missing");
    assertThat(replica.next()).startsWith("RUN_TASK after 16 s");
  }

  @Test
  void noTaskBeginsWhileASuccessorHasYetToPublishItself() {
    replica.reads(claimedBy("i-3", 2)).hears();
    replica.requests.add(Request.TASK);
    assertThat(replica.decide().reason()).startsWith("another node becomes the primary");

    assertThat(replica.reads(publishedBy("i-3", 2)).next()).startsWith("FOLLOW after 1 s");
  }

  @Test
  void synchronousReplicaFollowsTheSuccessorOfAHandoverAtOnce() {
    replica.reads(handedOverTo("i-3", 2)).hears();
    assertThat(replica.decide().reason()).as("no commit waits").startsWith("another node becomes");

    replica.hearsThatCommitsWait();

    assertThat(replica.next()).startsWith("FOLLOW_SUCCESSOR after 1 s");
  }

  @Test
  void tasksGoOnWhileAPromotionWithoutCandidatesIsStuck() {
    replica.notes = new Notes(OptionalLong.of(2), false, false);
    replica.reads(claimedBy("i-3", 2));
    IntStream.range(0, 30).forEach(second -> replica.decide());
    replica.hears();
    replica.requests.add(Request.TASK);
    assertThat(replica.decide().reason()).startsWith("another node becomes the primary");

    replica.hears(Set.of());

    assertThat(replica.next()).startsWith("RUN_TASK after 1 s");
  }

  @Test
  void aNewEpochIsNoted() {
    assertThat(primary.reads(publishedBy("i-1", 2)).next())
        .isEqualTo("REMEMBER after 1 s: the server follows a new epoch");
  }

  @Test
  void theNoteOfADemotionStaysUntilTheServerIsHealthy() {
    replica.notes = new Notes(OptionalLong.of(1), true, false);
    replica.unfit = true;
    assertThat(replica.decide().action()).isEqualTo(NodeAction.WAIT);

    replica.unfit = false;

    assertThat(replica.next()).isEqualTo("FORGET after 1 s: the server is back");
  }

  @Test
  void aReplicaThatStaysCutOffIsExaminedAndThenTurnedToItsPrimary() {
    replica.unfit = true;

    assertThat(replica.next()).startsWith("REPAIR after 10 s: the replica does not keep up");
    replica.ends(Result.DONE);
    assertThat(replica.next()).startsWith("FOLLOW after 1 s");
  }

  @Test
  void withoutAutomaticFailoverNothingIsCopied() {
    replica.automatic = false;
    replica.unfit = true;

    assertThat(replica.next()).startsWith("FOLLOW after 10 s");
  }

  @Test
  void aTakeoverIsListedEvenIfThatFailsAtFirst() {
    primary.requests.add(Request.HISTORY);

    assertThat(primary.next()).startsWith("RECORD_TAKEOVER after 1 s");
    primary.ends(Result.FAILED);
    assertThat(primary.decide().reason()).endsWith("the next attempt follows");
    assertThat(primary.next()).startsWith("RECORD_TAKEOVER after 4 s");
  }

  private static RuledNode fence(RuledNode node) {
    node.leads = false;
    node.fenced = true;
    return node.is(ServerState.CRASHED);
  }
}
