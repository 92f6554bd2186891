package io.ec2cluster.internal.agent.rules;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.invitedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.offered;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Notes;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** When the rules must not kill, stop, start or replace a server, and when they must. */
class RuleGuardsTest {
  private static final Notes DEMOTED = new Notes(OptionalLong.of(1), true, false);

  private final RuledNode primary = RuledNode.primary();
  private final RuledNode replica = RuledNode.replica();

  @Test
  void aPrimaryWithAWriteLeaseIsNotKilled() {
    replica.is(ServerState.PRIMARY).hears();
    replica.leads = true;

    assertNever(replica);
  }

  @Test
  void aPrimaryIsKilledOnlyIfBothLeasesNameTheSameOtherNode() {
    replica.is(ServerState.PRIMARY).hears();

    assertNever(replica.reads(publishedBy("i-2", 1)));
    assertNever(replica.reads(publishedBy("i-3", 1).rewritten("1", OptionalLong.of(1))));
    replica.reads(publishedBy("i-1", 1)).hears();
    assertNever(replica);
  }

  @Test
  void aServerThatWasSampledBeforeTheReadingIsNotKilled() {
    replica.is(ServerState.PRIMARY).hears();
    replica.decide();
    replica.sampled = false;

    assertNever(replica);
  }

  @Test
  void aReadingFromTheTimeOfTheWriteLeaseKillsNothing() {
    replica.is(ServerState.PRIMARY).hears();
    replica.leads = true;
    assertNever(replica);

    replica.leads = false;

    assertThat(replica.next()).startsWith("FENCE after 3 s");
  }

  @Test
  void aFormerPrimaryThatWasStartedPastUsIsKilled() {
    primary.leads = false;
    primary.reads(MadeUpRecords.succeeded("i-1", "i-2")).hears();

    assertThat(primary.next()).startsWith("FENCE");
    assertThat(primary.next()).startsWith("FENCE after 2 s");
  }

  @Test
  void oneReadingDemotesNothingHoweverOftenItIsLookedAt() {
    primary.reads(publishedBy("i-2", 2)).decide();
    primary.rereads = false;

    assertNever(primary);
  }

  @Test
  void readingsFromBeforeTheServerWasAPrimaryDemoteNothing() {
    assertNever(primary.is(ServerState.UNRESPONSIVE).reads(publishedBy("i-2", 1)));
    primary.paused = true;
    assertNever(primary.reads(publishedBy("i-2", 2)));

    assertThat(primary.is(ServerState.PRIMARY).next()).startsWith("DEMOTE after 2 s");
  }

  @Test
  void aServerThatIsNoPrimaryAnyMoreIsNotDemoted() {
    assertThat(primary.reads(publishedBy("i-2", 2)).next()).startsWith("DEMOTE");
    primary.ends(Result.POSTPONED);
    primary.rereads = false;

    assertNever(primary.is(ServerState.STOPPED));
  }

  @Test
  void aDemotionIsNeverCancelled() {
    assertThat(primary.reads(publishedBy("i-2", 2)).next()).startsWith("DEMOTE");
    primary.requests.add(Request.PROMOTION);

    assertNever(primary.reads(publishedBy("i-3", 3)));
    assertNever(primary.is(ServerState.UNRESPONSIVE));
  }

  @Test
  void withoutAutomaticFailoverTheAgentTakesNoPartInAHandover() {
    replica.automatic = false;
    primary.automatic = false;

    assertNever(replica.reads(offered("i-2", "i-1")));
    assertNever(primary.reads(invitedBy("i-1")));
  }

  @Test
  void aPromotionIsNotResumedDuringAPauseOrUnderAWriteLease() {
    replica.reads(claimedBy("i-1", 2)).is(ServerState.PRIMARY).paused = true;
    assertNever(replica);

    replica.paused = false;
    replica.leads = true;
    assertNever(replica);

    replica.leads = false;
    assertThat(replica.next()).startsWith("RESUME after 15 s");
  }

  @Test
  void aPromotionIsNotResumedForAServerThatAPersonHasStopped() {
    assertNever(replica.reads(claimedBy("i-1", 2)).is(ServerState.STOPPED));
  }

  @Test
  void aClaimThatWasNoPromotionIsFinishedAsByInit() {
    assertThat(replica.reads(MadeUpRecords.reclaimedBy("i-1")).is(ServerState.PRIMARY).next())
        .startsWith("START after 15 s: the server is the primary again, and not published");
  }

  @Test
  void aPrimaryThatMayStillRunIsNotStarted() {
    primary.candidates = 0;
    assertNever(primary);
    assertNever(primary.is(ServerState.UNRESPONSIVE));
    primary.fenced = true;
    assertNever(primary);
  }

  @Test
  void aFencedPrimaryIsNotStartedDuringAPause() {
    fence(primary).paused = true;
    assertNever(primary);

    primary.paused = false;

    assertThat(primary.is(ServerState.STOPPED).next()).startsWith("START after 15 s");
  }

  @Test
  void anOfferIsTakenBackOnlyForAServerThatIsProvenDown() {
    primary.leads = false;
    assertNever(primary.reads(offered("i-1", "i-2")).is(ServerState.UNRESPONSIVE));

    assertThat(primary.is(ServerState.CRASHED).next()).startsWith("START after 15 s");
  }

  @Test
  void aCrashedReplicaIsNotStartedAsOneOnceThisNodeHasTheRole() {
    replica.is(ServerState.CRASHED).leads = true;
    assertNever(replica);

    replica.leads = false;

    assertThat(replica.reads(claimedBy("i-1", 2)).next()).startsWith("RESUME");
  }

  @Test
  void aFormerPrimaryRejoinsOnlyWhenItIsDown() {
    primary.leads = false;
    primary.paused = true;
    primary.notes = DEMOTED;
    assertNever(primary.is(ServerState.UNRESPONSIVE).reads(publishedBy("i-2", 2)));

    assertThat(primary.is(ServerState.STOPPED).next()).startsWith("REJOIN after 1 s");
  }

  @Test
  void aFormerPrimaryKeepsItsDataWhereRejoiningIsLeftToAPerson() {
    fence(primary).reads(publishedBy("i-2", 2)).automatic = false;

    assertNever(primary);
  }

  @Test
  void aReplicaIsNotCopiedBecauseItsStartIsRefused() {
    replica.is(ServerState.CRASHED);

    for (int start = 0; start < 5; start++) {
      assertThat(replica.next()).startsWith("START");
      replica.ends(Result.REFUSED);
    }
  }

  @Test
  void aReplicaThatHasStartedAfterAllIsNotCopied() {
    replica.is(ServerState.CRASHED);
    for (int start = 0; start < 3; start++) {
      assertThat(replica.next()).startsWith("START");
      replica.ends(Result.FAILED);
    }

    assertNever(replica.is(ServerState.REPLICA));
  }

  @Test
  void anAttemptThatWasPostponedDoesNotLeadToACopy() {
    fence(primary).reads(publishedBy("i-2", 2));

    for (int attempt = 0; attempt < 5; attempt++) {
      assertThat(primary.next()).startsWith("REJOIN");
      primary.ends(Result.POSTPONED);
    }
  }

  @Test
  void aRefusalUnderAnEarlierPrimaryDoesNotLeadToACopy() {
    assertThat(fence(primary).reads(publishedBy("i-2", 2)).next()).startsWith("REJOIN");
    primary.ends(Result.REFUSED);

    assertThat(primary.reads(publishedBy("i-3", 3)).next()).startsWith("REJOIN");
  }

  @Test
  void aSampleThatIsTooOldStartsNothing() {
    fence(primary).decide();
    primary.sampled = false;
    primary.paused = true;
    assertNever(primary);

    primary.paused = false;

    assertNever(primary);
  }

  @Test
  void onlyAReplicaIsTurnedToAPrimaryOrRepaired() {
    primary.paused = true;

    assertNever(primary.is(ServerState.UNRESPONSIVE).reads(publishedBy("i-2", 2)));
  }

  @Test
  void withoutAutomaticFailoverARefusedRejoinLeadsToNoCopy() {
    fence(primary).reads(publishedBy("i-2", 2)).automatic = false;
    primary.rejoins = true;
    assertThat(primary.next()).startsWith("REJOIN");

    primary.ends(Result.REFUSED);

    assertThat(primary.next()).startsWith("REJOIN");
  }

  @Test
  void aRefusalThatArrivesAfterThePrimaryHasChangedLeadsToNoCopy() {
    assertThat(fence(primary).reads(publishedBy("i-2", 2)).next()).startsWith("REJOIN");
    primary.reads(publishedBy("i-3", 3)).decide();

    primary.ends(Result.REFUSED);

    assertThat(primary.next()).startsWith("REJOIN");
  }

  @Test
  void aRefusalIsForgottenOnceTheServerWasHealthy() {
    assertThat(fence(primary).reads(publishedBy("i-2", 2)).next()).startsWith("REJOIN");
    primary.ends(Result.REFUSED);
    assertThat(primary.is(ServerState.REPLICA).next()).startsWith("FOLLOW");
    primary.ends(Result.DONE);

    assertThat(fence(primary).next()).startsWith("REJOIN");
  }

  @Test
  void aServerWhosePromotionIsUnfinishedIsNotSimplyStarted() {
    assertThat(replica.reads(claimedBy("i-1", 2)).is(ServerState.CRASHED).next())
        .startsWith("RESUME");

    replica.ends(Result.FAILED);

    assertThat(replica.next()).startsWith("RESUME");
  }

  @Test
  void aServerThatAPersonHasStoppedDoesNotRejoinANewPrimary() {
    assertNever(replica.is(ServerState.STOPPED).reads(publishedBy("i-3", 2)));
  }

  @Test
  void aPrimaryIsDemotedWhateverEpochItsLastReadingAsAReplicaShowed() {
    replica.reads(claimedBy("i-1", 2)).decide();

    assertThat(replica.is(ServerState.PRIMARY).reads(publishedBy("i-3", 2)).next())
        .startsWith("DEMOTE");
  }

  @Test
  void aProofCountsUntilTheNextReading() {
    primary.reads(publishedBy("i-2", 2)).decide();
    primary.rereads = false;
    primary.decide();

    primary.rereads = true;

    assertThat(primary.next()).startsWith("DEMOTE after 1 s");
  }

  @Test
  void aStateLastsSinceTheFirstSampleInARowThatHasShownIt() {
    NodeSnapshot.Server primaryNow =
        new NodeSnapshot.Server(
            ServerState.PRIMARY, 5, 5, false, false, Optional.empty(), Notes.NONE);

    assertThat(NodeSnapshot.Server.unknown(5).after(NodeSnapshot.Server.unknown(1)).since())
        .isOne();
    assertThat(primaryNow.after(NodeSnapshot.Server.unknown(1)).since()).isEqualTo(5);
  }

  @Test
  void aReplicaIsNotKilled() {
    replica.hears();

    assertNever(replica);
  }

  @Test
  void aPromotionWhoseRoleWasReleasedIsNotResumed() {
    assertNever(replica.reads(MadeUpRecords.abandonedBy("i-1")).is(ServerState.CRASHED));
  }

  private static RuledNode fence(RuledNode node) {
    node.leads = false;
    node.fenced = true;
    return node.is(ServerState.CRASHED);
  }

  private static void assertNever(RuledNode node) {
    assertThat(node.next()).startsWith("never");
  }
}
