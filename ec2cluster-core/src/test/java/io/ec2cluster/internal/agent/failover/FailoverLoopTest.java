package io.ec2cluster.internal.agent.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.invitedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.agent.actions.RecoveryActions;
import io.ec2cluster.internal.agent.rules.NodeAction;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.election.RoleLease;
import io.ec2cluster.internal.primary.failover.Eventually;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.MadeUpHeartbeats;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.internal.primary.failover.TakeoverCause;
import io.ec2cluster.internal.primary.failover.Waiver;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeases;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.StoredRecords;
import io.ec2cluster.role.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guards between the protocol and this node's server, watchdog and samples. */
class FailoverLoopTest {
  private static final Heartbeat LEASE = MadeUpHeartbeats.of("i-2", 0, "i-1", "i-3");

  private final NodeInMemory node;
  private final Path killed;
  private FailoverLoop loop;

  FailoverLoopTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    killed = folder.resolve("killed");
    loop = newAgent();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aCandidateTakesOverAndPromotesItsServerUnderAWatchdog() {
    takeOver(LEASE);
    node.endWatchdog();
    node.server.whilePromoting = () -> WriteLeases.awaitWatchdog(node.writeLease);

    assertThat(loop.promote()).isTrue();
    round();

    assertThat(node.server.steps).containsExactly("promote");
    assertThat(node.samples.counters().takeovers).hasValue(1);
    assertThat(loop.requests()).containsOnly(Request.HISTORY);
    loop.recordTakeover();
    assertThat(loop.requests()).isEmpty();
  }

  @Test
  void aNodeWhoseServerIsDownTakesNothing() {
    node.server.reportsPositions = false;
    follow(MadeUpHeartbeats.givenBack(LEASE));
    node.server.crash();
    node.sampler.sample();

    round();

    assertThat(node.record().isOwnedBy("i-2")).isTrue();
  }

  @Test
  void aServerThatCannotBeKilledIsNotPromotedWhileAnotherNodeMayTakeOver() {
    node.server.kill = List.of();
    follow(MadeUpHeartbeats.givenBack(LEASE));
    round();
    node.beforeTable = NodeInMemory.outage();
    round();
    assertThat(loop.requests()).contains(Request.PROMOTION);

    assertThat(loop.promote()).isFalse();

    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void theOnlyCandidateNeedsNoWatchdog() {
    node.server.kill = List.of();
    takeOver(MadeUpHeartbeats.of("i-2", 0, "i-1"));

    assertThat(loop.promote()).isTrue();

    assertThat(node.server.running).contains(Role.PRIMARY);
  }

  @Test
  void noServerIsPromotedAfterTheWriteLeaseThoughTheLoopHasNotNoticed() {
    takeOver(LEASE);
    node.pass(9);

    assertThat(loop.promote()).isFalse();

    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void aPromotionIsCancelledBeforeAnyRequestOnceTheWriteLeaseIsOver() {
    takeOver(LEASE);
    node.pass(9);
    List<Set<Request>> meanwhile = new CopyOnWriteArrayList<>();
    node.beforeTable = () -> meanwhile.add(loop.requests());

    round();

    assertThat(meanwhile).startsWith(Set.of());
  }

  @Test
  void aServerThatHasLostDataSinceTheComparisonIsNotPromoted() {
    takeOver(LEASE);
    node.server.offset = 99;

    assertThat(loop.promote()).isFalse();

    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void theOnlyCandidateIsPromotedAlthoughItHasLostSomeData() {
    takeOver(MadeUpHeartbeats.withFloor(MadeUpHeartbeats.of("i-2", 0, "i-1"), 90));
    node.server.offset = 90;
    assertThat(loop.promote()).isTrue();
    assertThat(node.server.steps).containsExactly("promote");
  }

  @Test
  void aServerThatHasFallenBelowTheFloorIsNotPromoted() {
    takeOver(MadeUpHeartbeats.withFloor(MadeUpHeartbeats.of("i-2", 0, "i-1"), 90));
    node.server.offset = 89;

    assertThat(loop.promote()).isFalse();

    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void theFirstCommitOfASuccessorWaitsForTheOtherCandidates() {
    node.replicas = 1;
    loop = newAgent();
    node.server.others.put("i-3", Standings.replicaAt(100));
    takeOver(MadeUpHeartbeats.withFloor(MadeUpHeartbeats.of("i-2", 2, "i-1", "i-3"), 101));

    assertThat(loop.promote()).isTrue();

    assertThat(node.server.steps).containsExactly("await [i-3]", "promote");
  }

  @Test
  void commitsOfASuccessorGoOnAloneOnlyAfterTheReplicasHadTimeToFollow() {
    node.replicas = 1;
    loop = newAgent();
    takeOver(MadeUpHeartbeats.withFloor(MadeUpHeartbeats.of("i-2", 1, "i-1"), 101));
    assertThat(loop.promote()).isTrue();
    node.server.steps.clear();
    node.sampler.round();
    node.sampler.round();

    runFor(2);
    assertThat(node.server.steps).isEmpty();

    runFor(1);
    Eventually.holds(() -> !node.server.steps.isEmpty());
    assertThat(node.server.steps).containsExactly("await []");
  }

  @Test
  void aNewAgentResumesOnlyATakeoverWithoutARunningServer() {
    takeOver(LEASE);
    node.server.crash();
    node.sampler.sample();
    loop = newAgent();
    assertThat(loop.resumes(claimedBy("i-1", 2))).isFalse();
    round();
    assertThat(node.record().token()).isPresent();

    assertThat(loop.resumes(node.record())).isTrue();
    round();
    round();

    assertThat(loop.requests()).contains(Request.PROMOTION);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aResumedTakeoverStaysArmedAndKeepsItsCandidates(int secondsWithoutAgent) {
    takeOver(LEASE);
    node.pass(secondsWithoutAgent);
    node.sampler.sample();
    loop = newAgent();

    for (int round = 0; round < 3; round++) {
      runFor(1);
      assertThat(node.record().token()).hasValue(node.heartbeat().token());
      assertThat(node.heartbeat().candidates()).contains("i-3");
    }
    assertThat(loop.promote()).isTrue();
    assertThat(node.server.steps).containsExactly("promote");
  }

  @Test
  void aResumedPromotionGetsOneAttemptToStartItsServer() {
    takeOver(LEASE);
    node.server.crash();
    node.sampler.sample();
    loop = newAgent();
    assertThat(loop.resumes(node.record())).isTrue();

    runFor(6);
    assertThat(loop.requests()).contains(Request.PROMOTION);

    node.beforeTable = NodeInMemory.outage();
    assertThat(loop.promote()).isFalse();
    node.beforeTable = () -> {};
    runFor(1);
    assertThat(node.heartbeat().cause()).contains(TakeoverCause.CRASHED);
  }

  @Test
  void aSuccessorWhoseHeartbeatIsSlowStaysArmed() {
    takeOver(LEASE);
    node.beforeTable = () -> node.pass(6);

    round();

    assertThat(node.record().token()).isPresent();
  }

  @Test
  void aCrashedPrimaryOffersARoleThatAFailedSuccessorHasGivenBack() {
    node.initAsPrimary();
    node.server.crash();
    node.write(MadeUpHeartbeats.withFloor(MadeUpHeartbeats.of("i-3", 0), 100));
    node.sampler.sample();
    read(node.record());

    assertThat(new RecoveryActions(node.engine, node.samples, node.log).offer("its files are old"))
        .isEqualTo(NodeAction.Result.DONE);

    assertThat(node.record().isOfferedTo("i-2")).isTrue();
  }

  @Test
  void aSuccessorNeedsNoPromiseFromItself() {
    node.server.reportsPositions = false;
    takeOver(MadeUpHeartbeats.of("i-3", 0, "i-1", "i-2"));
    node.sample();
    node.beforeTable = NodeInMemory.outage();

    runFor(12);

    assertThat(node.samples.term()).isPresent();
  }

  @Test
  void aNodeThatCannotResumeLetsItsHeartbeatExpire() {
    takeOver(LEASE);
    node.pass(20);
    node.sampler.sample();
    node.beforeRecordWrite = NodeInMemory.outage();
    loop = newAgent();
    runFor(3);
    Heartbeat last = node.heartbeat();

    runFor(15);

    assertThat(node.heartbeat()).isEqualTo(last);
  }

  @Test
  void aRestartedReplicaResumesOnlyOnceItKnowsTheFloor() {
    takeOver(LEASE);
    node.server.restarted = true;
    node.beforeTable = NodeInMemory.outage();
    loop = newAgent();

    runFor(2);
    assertThat(loop.requests()).isEmpty();

    node.beforeTable = () -> {};
    assertThat(node.record().token()).isPresent();
    runFor(2);
    assertThat(loop.requests()).contains(Request.PROMOTION);
  }

  @Test
  void aResumedTakeoverKeepsItsFloorThoughTheLeaseWasGivenBack() {
    takeOver(MadeUpHeartbeats.withFloor(LEASE, 100));
    node.write(MadeUpHeartbeats.givenBack(node.heartbeat()));
    loop = newAgent();
    runFor(3);
    node.server.restarted = true;
    node.server.offset = 99;

    assertThat(loop.promote()).isFalse();

    assertThat(node.server.steps).isEmpty();
    assertThat(node.record().owner().instanceId()).isEqualTo("i-2");
  }

  @Test
  void aPrimaryThatIsBeingKilledDoesNotTakeItsRoleUpAgain() {
    leadWithCandidate();
    node.pass(9);

    round();
    assertThat(node.record().token()).isPresent();
    assertThat(node.samples.term()).isEmpty();

    node.endWatchdog();
    round();
    assertThat(node.samples.term()).isPresent();
  }

  @Test
  void aNewAgentTakesUpTheRoleOfAPrimaryWhoseWriteLeaseLasts() {
    leadWithCandidate();
    loop = newAgent();

    round();

    assertThat(node.samples.term()).isPresent();
  }

  @Test
  void aReplicaWithAnExpiredWriteLeaseStillTakesOver() {
    follow(MadeUpHeartbeats.givenBack(LEASE));
    loop.fence();
    WriteLeases.awaitWatchdog(node.writeLease);
    assertThat(node.writeLease.hasEnded(node.clock.nanos())).isTrue();

    round();

    assertThat(node.record().isOwnedBy("i-1")).isTrue();
  }

  @Test
  void aPrimaryGivesUpItsLeaseAfterItsServerHasCrashed() {
    leadWithCandidate();
    node.server.crash();
    node.sampler.sample();

    runFor(3);

    assertThat(node.heartbeat().cause()).contains(TakeoverCause.CRASHED);
    assertThat(node.samples.term()).isEmpty();
  }

  @Test
  void aWriteLeaseIsRetiredOnlyForAServerThatIsSeenAsAReplicaAfterTheRoleWasLost() {
    takeOver(LEASE);
    node.endWatchdog();
    node.beforeRecordWrite = NodeInMemory.outage();
    node.pass(9);
    node.sampler.sample();
    round();
    runFor(1);
    assertThat(node.writeLease.isRetired()).as("the sample is no later than the loss").isFalse();

    node.server.running = Optional.of(Role.PRIMARY);
    node.sampler.sample();
    runFor(1);
    assertThat(node.writeLease.isRetired()).isFalse();

    node.server.running = Optional.of(Role.REPLICA);
    node.sampler.sample();
    runFor(1);
    assertThat(node.writeLease.isRetired()).isTrue();
  }

  @Test
  void aWriteLeaseIsNotRetiredWhileItLastsOrItsWatchdogRuns() {
    follow(LEASE);
    WriteLeases.begin(node.writeLease, node.clock.nanos(), ofSeconds(5));
    node.pass(1);
    node.sampler.sample();
    round();
    assertThat(node.writeLease.isRetired()).isFalse();

    loop.fence();
    WriteLeases.awaitWatchdog(node.writeLease);
    round();

    assertThat(node.writeLease.isRetired()).isFalse();
  }

  @Test
  void aReadingCountsOnlyIfItBeganWellAfterThisNodesLastWrite() {
    node.pass(60);
    lead();
    RoleRecord outdated = node.record().rewritten("outdated", node.record().token());
    node.pass(5);
    read(outdated);
    assertThat(role()).isNotEqualTo(outdated);

    node.pass(1);
    read(outdated);

    assertThat(role()).isEqualTo(outdated);
  }

  @Test
  void aReadingDuringAnOperationByHandDoesNotCount() {
    lead();
    RoleRecord before = role();
    node.pass(6);

    read(invitedBy("i-1"));

    assertThat(role()).isEqualTo(before);
  }

  @Test
  void aNodeThatWasPromotedByHandTakesTheRoleUpWithTheNextReading() {
    follow(LEASE);
    round();
    node.write(publishedBy("i-1", 2));
    runFor(6);
    assertThat(node.samples.term()).isEmpty();

    read(node.record());

    assertThat(node.samples.term()).isPresent();
  }

  @Test
  void theLeasesVouchForAPrimaryUntilItsWriteLeaseEnds() {
    node.pass(60);
    leadWithCandidate();
    long end = node.time.nanos() + ofSeconds(9).toNanos();
    assertThat(node.samples.failover().writesUntil()).contains(end);
    assertThat(node.samples.failover().heldUntil()).contains(end);

    node.pass(9);
    round();

    assertThat(node.samples.failover().heldUntil()).isEmpty();
  }

  @Test
  void withoutCandidatesTheyVouchUntilTheHeartbeatLeaseShowsAnotherNode() {
    lead();
    node.beforeTable = NodeInMemory.outage();
    runFor(1);
    assertThat(node.samples.failover().heldUntil())
        .contains(node.time.nanos() + NodeInMemory.AFTER.toNanos());

    node.beforeTable = () -> {};
    node.write(node.heartbeat().granted("i-2", NodeInMemory.AFTER, Instant.EPOCH, "by-hand"));
    round();

    assertThat(node.samples.failover().heldUntil()).isEmpty();
  }

  @Test
  void aPauseIsPassedOnToTheRules() {
    follow(LEASE);
    round();
    assertThat(node.samples.failover().state().paused()).isFalse();

    node.write(LEASE.paused(Optional.of(node.time.now().plusSeconds(60)), "paused"));
    round();

    assertThat(node.samples.failover().state().paused()).isTrue();
  }

  @Test
  void aPromiseGoesOnlyToWhoKnowsTheLeaseAndIsKept() {
    follow(LEASE);
    round();
    runFor(5);

    assertThat(loop.answers().promise(List.of("guessed"))).isFalse();
    assertThat(loop.answers().promise(List.of(LEASE.nonce()))).isTrue();

    runFor(9);
    assertThat(node.samples.term()).isEmpty();
    runFor(1);
    assertThat(loop.answers().promise(List.of(LEASE.nonce()))).as("after the takeover").isFalse();
  }

  @Test
  void anAgentAttendsOnlyWhileItReadsTheLeaseAndSeesHeartbeats() {
    node.pass(60);
    node.initAsReplica();
    round();
    runFor(20);
    assertThat(loop.answers().reachability().yes()).as("no heartbeat since the founding").isFalse();

    node.write(MadeUpHeartbeats.of("i-2", 0, "i-3"));
    round();
    node.beforeTable = NodeInMemory.outage();
    runFor(9);
    assertThat(loop.answers().reachability().yes()).isTrue();
    runFor(1);
    assertThat(loop.answers().reachability().yes()).isFalse();

    node.beforeTable = () -> {};
    runFor(9);
    assertThat(loop.answers().reachability().yes()).isTrue();
    runFor(1);
    assertThat(loop.answers().reachability().yes()).isFalse();
  }

  @Test
  void anAgentDoesNotAttendWhileItsDataIsFromBeforeARestore() {
    follow(LEASE);
    round();
    assertThat(loop.answers().reachability().yes()).isTrue();

    node.readRestore();
    assertThat(loop.answers().reachability().yes()).isFalse();

    new DataEpoch(node.engine.context()).write(node.record().epoch() + 1);
    assertThat(loop.answers().reachability().yes()).isTrue();
  }

  @Test
  void anAgentThatEndsTakesItsWatchdogAlongOnceNobodyCanTakeOver() {
    leadWithCandidate();

    loop.end();

    assertThat(node.heartbeat().candidates()).isEmpty();
    assertThat(node.server.steps).isEmpty();
    Eventually.holds(() -> !node.isWatched());
  }

  @Test
  void theWatchdogOutlivesAnAgentThatCouldNotWithdrawItsCandidates() throws IOException {
    node.server.kill = List.of("touch", killed.toString());
    leadWithCandidate();
    node.beforeTable = NodeInMemory.outage();
    node.agentStatus = 503;

    loop.end();

    assertWatchdogStillKills();
  }

  @Test
  void theWatchdogOutlivesAnAgentWhoseWriteLeaseIsOver() throws IOException {
    node.server.kill = List.of("touch", killed.toString());
    leadWithCandidate();
    node.pass(9);

    loop.end();

    assertWatchdogStillKills();
  }

  @Test
  void aShutdownStopsThePrimaryInOrderAndGivesTheLeaseBack() {
    leadWithCandidate();
    node.shutsDown = true;

    loop.end();

    assertThat(node.server.steps).containsExactly("stop");
    assertThat(node.heartbeat().cause()).contains(TakeoverCause.SHUTDOWN);
  }

  @Test
  void aPrimaryThatDoesNotStopInOrderIsNotKilledForTheShutdown() {
    leadWithCandidate();
    node.shutsDown = true;
    node.server.failing.add("stop");

    loop.end();

    assertThat(node.heartbeat().holder()).contains("i-1");
    assertThat(node.writeLease.lasts(node.clock.nanos())).isTrue();
  }

  @Test
  void aShutdownLeavesAReplicaToTheInitSystem() {
    follow(LEASE);
    node.shutsDown = true;

    loop.end();

    assertThat(node.server.steps).isEmpty();
  }

  @Test
  void heartbeatsGoOnWhileAShutdownStopsThePrimary() {
    leadWithCandidate();
    long before = node.heartbeat().version();
    node.shutsDown = true;
    node.server.whileStopping = () -> Eventually.holds(() -> node.heartbeat().version() > before);

    loop.end();

    assertThat(node.server.steps).containsExactly("stop");
  }

  @Test
  void aPromotionThatKeepsFailingIsLeftToAnotherCandidate() {
    takeOver(LEASE);

    failToPromote();

    assertThat(loop.requests()).doesNotContain(Request.PROMOTION);
    round();
    assertThat(node.samples.term()).isEmpty();
    assertThat(node.heartbeat().holder()).as("while the server runs").contains("i-1");
  }

  @Test
  void theOnlyCandidateStopsTryingOnceItHasGivenItsClaimBack() {
    takeOver(MadeUpHeartbeats.withFloor(MadeUpHeartbeats.of("i-2", 0, "i-1"), 90));
    node.server.crash();
    node.server.outdated = Optional.of("its files are old");

    assertThat(loop.promote()).isFalse();
    read(node.record());

    assertThat(node.record().isOwnedBy("i-2")).isTrue();
    assertThat(loop.requests()).isEmpty();
    assertThat(node.samples.term()).isEmpty();
  }

  @Test
  void theOnlyCandidateGoesOnTrying() {
    takeOver(MadeUpHeartbeats.of("i-2", 0, "i-1"));

    failToPromote();

    assertThat(loop.requests()).contains(Request.PROMOTION);
  }

  @Test
  void aTakeoverIsResumedThoughTheLoopHasReadAnEarlierRecord() {
    follow(LEASE);
    round();

    node.write(LEASE.granted("i-1", NodeInMemory.AFTER, Instant.EPOCH, "taken"));
    assertThat(loop.resumes(node.claim())).isTrue();
    round();
    round();

    assertThat(loop.requests()).contains(Request.PROMOTION);
  }

  @Test
  void anOfferedRoleIsTakenUnderTheWriteLeaseAndIsNoTakeover() {
    assertThat(succeed(100).map(Report::outcome)).contains(Outcome.DONE);
    round();
    assertThat(node.server.steps).containsExactly("promote");
    assertThat(node.record().token()).hasValue(2);
    assertThat(node.heartbeat().candidates()).containsOnly("i-2", "i-3");
    assertThat(node.samples.counters().takeovers).hasValue(0);
  }

  @Test
  void anOfferedRoleIsNotTakenWithoutTheFinalPositionEvenLater() {
    assertThat(succeed(101)).isEmpty();
    runFor(20);
    assertThat(node.record().isOwnedBy("i-2")).isTrue();
  }

  @Test
  void aWaiverOutlastsTheAgentAndIsGivenOnlyToWhoeverKnowsTheLease() {
    follow(LEASE);
    round();
    String waiver = new Waiver(LEASE.token(), 0, LEASE.version()).text();
    assertThat(loop.answers().waive(List.of(waiver, "guessed"))).isFalse();
    assertThat(loop.answers().waive(List.of("1-x-", LEASE.nonce()))).isFalse();
    assertThat(loop.answers().waive(List.of(waiver, LEASE.nonce()))).isTrue();
    loop = newAgent();
    runFor(20);
    assertThat(node.record().isOwnedBy("i-2")).isTrue();
    assertThat(loop.answers().approvesTakeover(List.of(LEASE.nonce()))).isFalse();
  }

  @Test
  void aShutdownWithoutCandidatesPromisesNoTakeover() {
    lead();
    node.shutsDown = true;

    loop.end();

    assertThat(node.logged)
        .contains(
            "the machine is shutting down: the agent stops scripted, and no replica can "
                + "take over automatically");
  }

  @Test
  void aShutdownWithCandidatesNamesThem() {
    leadWithCandidate();
    node.shutsDown = true;

    loop.end();

    assertThat(node.logged)
        .contains(
            "the machine is shutting down: the agent stops scripted, so that a replica "
                + "can take over (i-2)");
  }

  @Test
  void aLostWriteLeaseIsNotCalledHealthyOnceTheServerIsAReplica() {
    takeOver(LEASE);
    node.endWatchdog();
    node.beforeRecordWrite = NodeInMemory.outage();
    node.pass(9);
    round();
    node.pass(1);
    node.server.running = Optional.of(Role.PRIMARY);
    node.sampler.sample();
    runFor(1);
    node.server.running = Optional.of(Role.REPLICA);
    node.sampler.sample();
    runFor(1);

    assertThat(node.logged)
        .filteredOn(line -> line.startsWith("write lease"))
        .singleElement()
        .asString()
        .endsWith("the watchdog kills the server if it still runs");
  }

  @Test
  void eachOutageForWhichAWaiverIsGivenIsLoggedOnce() {
    follow(LEASE);
    round();

    for (long version : List.of(1L, 1L, 2L)) {
      String waiver = new Waiver(LEASE.token(), 0, version).text();
      assertThat(loop.answers().waive(List.of(waiver, LEASE.nonce()))).isTrue();
    }

    assertThat(node.logged)
        .filteredOn(line -> line.contains("the primary cannot write its heartbeats"))
        .hasSize(2);
  }

  @Test
  void aPrimaryThatHasOfferedItsRoleLeavesItsCandidatesNamedAndCanPromise() {
    leadWithCandidate();
    Heartbeat last = node.heartbeat();
    node.server.running = Optional.empty();
    node.sampler.sample();
    new StopNote(node.engine.context()).writeDeparture();
    WriteFence.lift(node.writeLease, WriteFence.Reason.HANDED_OVER);
    round();
    assertThat(node.heartbeat()).isEqualTo(last);
    assertThat(loop.answers().promise(List.of(last.nonce()))).isTrue();
  }

  private Optional<Report> succeed(long finalOffset) {
    follow(LEASE);
    RoleLease role = RoleSteps.roleStore(node.engine.context());
    Handover offer = new Handover(Standings.at(finalOffset).recorded(), "i-1", Instant.EPOCH);
    node.write(StoredRecords.offered(node.record(), offer, OptionalLong.of(1)));
    return loop.takeOffer(role.view(), Optional.empty(), event -> {});
  }

  /** Two attempts, ten seconds apart. */
  private void failToPromote() {
    node.server.failing.add("promote");
    assertThat(loop.promote()).isFalse();
    runFor(10);
    var _ = loop.promote();
  }

  private FailoverLoop newAgent() {
    node.endTerm();
    return new FailoverLoop(
        node.engine, node.samples, node.sampler, node.members, node.clock, node.log);
  }

  private void follow(Heartbeat heartbeat) {
    node.initAsReplica();
    node.write(heartbeat);
  }

  /** Takes the role, and orders the promotion. */
  private void takeOver(Heartbeat heartbeat) {
    follow(MadeUpHeartbeats.givenBack(heartbeat));
    round();
    round();
    assertThat(loop.requests()).contains(Request.PROMOTION);
  }

  /** Arms failover, without candidates. */
  private void lead() {
    node.initAsPrimary();
    round();
    round();
    assertThat(node.record().token()).isPresent();
  }

  private void leadWithCandidate() {
    lead();
    node.sample();
    Eventually.holds(() -> {
      round();
      return !node.heartbeat().candidates().isEmpty();
    });
    WriteLeases.awaitWatchdog(node.writeLease);
  }

  private void assertWatchdogStillKills() throws IOException {
    Files.deleteIfExists(killed);
    node.writeLease.revoke();
    Eventually.holds(() -> Files.exists(killed));
  }

  private void read(RoleRecord record) {
    node.samples.recordReading(Optional.of(record), node.time.nanos());
    round();
  }

  private RoleRecord role() {
    return node.samples.failover().state().role().orElseThrow();
  }

  private void runFor(int seconds) {
    for (int second = 0; second < seconds; second++) {
      node.pass(1);
      round();
    }
  }

  private void round() {
    boolean _ =
        Interruptible.ask(() -> {
          loop.round();
          return true;
        });
  }
}
