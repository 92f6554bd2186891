package io.ec2cluster.simulation.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.Sample;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Real agents and commands keep the {@link Guarantees}, whatever dies when. */
@Tag("ci")
@ExtendWith(InSimulation.class)
class AgentSimulationTest {
  private static final long SEEDS = Long.getLong("ec2cluster.sim.seeds", Sample.number(25, 10_000));
  private static final long FIRST_SEED = Long.getLong("ec2cluster.sim.seed", Sample.before(SEEDS));

  /** A prime, so that the sample has each kind of death. */
  private static final int DEATHS_STEP = Sample.number(151, 1);

  private static final int CALL_OFF_STEP = Sample.number(17, 1);

  @Test
  void neverTwoWritersNoLossBeyondTheLimitsAndAPrimaryAgain() {
    holdsFor(Scenario::of, SEEDS);
  }

  @Test
  void theSameHoldsWithAppendOnlyFiles() {
    LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS / 4)
        .mapToObj(Scenario::of)
        .flatMap(scenario -> scenario.appendOnly().stream())
        .forEach(scenario -> ScenarioRun.play(scenario).requireSuccess());
  }

  @Test
  void theSameHoldsWhenMachinesFreezeAndLinksFail() {
    holdsFor(Scenario::withFreezes, SEEDS / 4);
  }

  @Test
  void theSameHoldsWhenThePrimaryFailsDuringAPause() {
    holdsFor(Scenario::withPause, SEEDS / 8);
  }

  @Test
  void theSameHoldsWhileTheRoleIsMovedToTheZoneAndBack() {
    holdsFor(Scenario::withMoves, SEEDS / 8);
  }

  @Test
  void withTheRoleInTheZoneAnIsolatedPrimaryGoesOnAndIsNotReplaced() {
    Fault move = Fault.of(Harm.MOVE_ROLE, 2, 90);
    Fault isolation = Fault.of(Harm.ISOLATE, 1, 60).after(10);
    Setup three = new Setup(Setup.Storage.LOG, 3, false);

    assertThat(holdsForManyTimings(three, Opening.NOTHING_SERIOUS, move, isolation))
        .allSatisfy(trace ->
            assertThat(trace)
                .containsSubsequence("candidates []", "ISOLATE", "epoch 1, armed")
                .doesNotContain("record: claimed"));
  }

  @Test
  void outagesAndLostReplicasDoNotStopAHealthyPrimary() {
    holdsFor(Scenario::withoutCause, SEEDS / 20);
  }

  @Test
  void withFailoverOffThereIsOnePrimaryAndRepeatedCommandsHeal() {
    holdsFor(Scenario::byHand, SEEDS / 2);
  }

  @Test
  void anythingMayDieAtAnyStepOfAChangeOfPrimary() {
    List<Scenario> all =
        Deaths.OPENINGS.stream()
            .flatMap(opening ->
                Deaths.SETUPS.stream().flatMap(setup -> Deaths.during(opening, setup).stream()))
            .toList();

    assertThat(all).hasSizeGreaterThan(2000);
    Sample.of(all, DEATHS_STEP).forEach(scenario -> ScenarioRun.play(scenario).requireSuccess());
  }

  @Test
  void thePrimaryMayDieAtAnyStepOfAHandoverThatIsCalledOff() {
    List<Scenario> all = Deaths.afterCallingOff();

    assertThat(all).hasSizeGreaterThan(200);
    Sample.of(all, CALL_OFF_STEP).forEach(AgentSimulationTest::heals);
  }

  @Test
  void aSeedAlwaysGivesTheSameRun() {
    List<String> first = ScenarioRun.play(Scenario.of(2)).trace();

    assertThat(ScenarioRun.play(Scenario.of(2)).trace()).isEqualTo(first).hasSizeGreaterThan(20);
  }

  @Test
  void aSuccessorThatHasLostDataLetsAnotherNodeGoOn() {
    heals(3020, 3730);
  }

  @Test
  void aLostHeartbeatOfASuccessorKeepsNobodyFromTakingOver() {
    heals(320, 401, 9706);
  }

  @Test
  void anOwnerThatLosesDataWhileItReturnsOffersTheRole() {
    heals(6427);
  }

  @Test
  void aResumedPromotionHasTimeToStartItsServer() {
    heals(25_596);
  }

  @Test
  void aPromotionGoesOnAfterAnOrderlyReboot() {
    heals(2621);
  }

  @Test
  void promoteRefusesARestartedServerAlsoIfTheBetterReplicaHasLeftThePool() {
    heals(438);
  }

  @Test
  void aPrimaryThatCrashesBeforeItsFirstHeartbeatOffersItsRole() {
    heals(493);

    // With this order of events, the last two faults hit the first primary and not its successor.
    Scenario faults = Scenario.of(6174);
    heals(
        new Scenario(6172, faults.setup(), faults.opening(), faults.faults(), faults.flakiness()));
  }

  @Test
  void theAgentFinishesTheRollbackOfAKilledHandover() {
    heals(2310, 8526);
  }

  @Test
  void aWaitingInitKeepsTheAgentNeitherFromAStartNorFromAnOffer() {
    heals(811, 1099);
  }

  @Test
  void theOldPrimaryTakesOverIfItsPublishedSuccessorLosesItsData() {
    Fault crash = new Fault("record: published i-2", 0, Harm.KILL_SERVER, 0, Duration.ZERO);
    Setup pair = new Setup(Setup.Storage.SNAPSHOT, 2, true);

    ScenarioRun.play(new Scenario(1, pair, Opening.HANDOVER, List.of(crash), 0)).requireSuccess();
  }

  @Test
  void anAgentThatEndsDuringItsPromotionKeepsItsCandidates() {
    heals(553, 1397);
  }

  @Test
  void theOnlyCandidateTriesAgainAfterItHasGivenATakeoverBack() {
    Fault stop = new Fault("token 3, candidates []", 0, Harm.INTERRUPT_PROCESS, 0, Duration.ZERO);
    heals(
        new Scenario(
            1,
            new Setup(Setup.Storage.SYNCHRONOUS, 2, false),
            Opening.PRIMARY_IS_TERMINATED,
            List.of(stop),
            0));
  }

  @Test
  void aSuccessorThatCrashesWithoutHeartbeatsGoesOnFromItsAppendOnlyFiles() {
    heals(Scenario.of(8359).appendOnly().orElseThrow());
  }

  @Test
  void aSuccessorThatHasLostDataWithoutHeartbeatsGivesTheOfferBack() {
    heals(1595, 1753, 8358, 8359, 9568);
  }

  @Test
  void aSuccessorThatHasLostDataAndNamesNobodyGivesTheOfferBack() {
    Fault slow = Fault.of(Harm.SLOW_DISK, 2, 3).at("record: claimed i-2");
    Fault pause = Fault.of(Harm.PAUSE_FAILOVER, 1, 10);
    Fault crash = Fault.of(Harm.KILL_SERVER, 2).at("has ended 'promote the server'");
    Fault death = Fault.of(Harm.KILL_AGENT, 2);
    Setup pair = new Setup(Setup.Storage.SNAPSHOT, 2, true);

    assertThat(holdsForManyTimings(pair, Opening.HANDOVER, slow, pause, crash, death))
        .anySatisfy(trace ->
            assertThat(trace).containsSubsequence("token 3, candidates []", "It steps back"));
  }

  @Test
  void aServerThatCrashesWhileItsSettingsAreWrittenRestartsOnlyAfterAPrimarysChecks() {
    Fault slow = new Fault("record: claimed", 0, Harm.SLOW_DISK, 0, Duration.ofSeconds(1));
    Fault crash = new Fault("begins to write a primary's", 0, Harm.KILL_SERVER, 0, Duration.ZERO);

    holdsForManyTimings(new Setup(Setup.Storage.SNAPSHOT, 2, true), Opening.HANDOVER, slow, crash);
  }

  @Test
  void aPromotionComparesAServerThatItHasLostWithTheOldPrimaryToo() {
    Fault crash = new Fault("has ended 'write a primary's", 0, Harm.KILL_SERVER, 0, Duration.ZERO);
    Setup pair = new Setup(Setup.Storage.SNAPSHOT, 2, false);

    heals(new Scenario(1, pair, Opening.HANDOVER, List.of(crash), 0));
  }

  @Test
  void aPrimaryDoesNotResignWhileTheInitSystemStartsItsServer() {
    Fault slow =
        new Fault("has ended 'close the handover'", 0, Harm.SLOW_DISK, 1, Duration.ofSeconds(10));
    Fault crash = new Fault("", Fault.AT_ONCE, Harm.KILL_SERVER, 1, Duration.ZERO);

    assertThat(
            holdsForManyTimings(
                new Setup(Setup.Storage.LOG, 3, true), Opening.HANDOVER, slow, crash))
        .filteredOn(trace -> trace.contains("lease: free"))
        .isNotEmpty()
        .allSatisfy(trace ->
            assertThat(trace.substring(trace.indexOf("lease: free")))
                .doesNotContain("i-2: the server runs as primary"));
  }

  @Test
  void aServerWhoseFilesWereAdmittedMayRestartDuringItsPromotion() {
    Fault crash = new Fault("lease: i-2, token 3", 0, Harm.KILL_SERVER, 0, Duration.ofSeconds(5));
    Setup pair = new Setup(Setup.Storage.APPEND_ONLY, 2, true);

    heals(new Scenario(1, pair, Opening.PRIMARY_LOSES_POWER, List.of(crash), 0));
  }

  @Test
  void aDisplacedClaimantDoesNotHoldUpAReplicaOfTheLastPrimary() {
    Fault first =
        new Fault("has ended 'promote the server'", 0, Harm.LOSE_POWER, 0, Duration.ofSeconds(52));
    Fault second =
        new Fault("has ended 'join the replica pool'", 0, Harm.KILL_SERVER, 2, Duration.ZERO);
    Setup three = new Setup(Setup.Storage.SNAPSHOT, 3, false);

    Pattern offer =
        Pattern.compile("(?s)claimed i-2.*published i-3.*is asked to take over.*published i-1");

    // With some timings a pool check has noted the claimant, which then has to be waited for.
    Stream<ScenarioRun.Result> runs =
        LongStream.range(0, 30)
            .mapToObj(seed ->
                ScenarioRun.play(
                    new Scenario(
                        seed, three, Opening.PRIMARY_IS_ISOLATED, List.of(first, second), 0)));

    assertThat(
            runs.peek(ScenarioRun.Result::requireSuccess)
                .anyMatch(run -> offer.matcher(String.join("\n", run.trace())).find()))
        .isTrue();
  }

  @Test
  void aWaiverDuringAShutdownKeepsNobodyFromTakingOver() {
    heals(5303);
  }

  @Test
  void aCandidateThatHasGivenAWaiverGetsAnOffer() {
    heals(7055);
  }

  @Test
  void theOldPrimaryEndsTheClaimOfANodeThatHasLostItsDisk() {
    Fault loss = Fault.of(Harm.LOSE_DISK, 2, 5).at("record: claimed i-2");

    heals(new Scenario(1, Setup.byHand(2), Opening.PROMOTE_WHILE_STOPPED, List.of(loss), 0));
  }

  @Test
  void theFormerPrimaryKeepsItsDataIfItsSuccessorLosesItsDisk() {
    Fault loss = Fault.of(Harm.LOSE_DISK, 2, 5).at("record: published i-2");

    heals(new Scenario(1, Setup.byHand(2), Opening.PROMOTE_WHILE_STOPPED, List.of(loss), 0));
  }

  private static void holdsFor(LongFunction<Scenario> drawn, long count) {
    LongStream.range(FIRST_SEED, FIRST_SEED + Math.max(1, count))
        .forEach(seed -> ScenarioRun.play(drawn.apply(seed)).requireSuccess());
  }

  /** Returns the traces. */
  private static List<String> holdsForManyTimings(Setup setup, Opening opening, Fault... faults) {
    List<ScenarioRun.Result> results =
        LongStream.range(0, 20)
            .mapToObj(
                seed -> ScenarioRun.play(new Scenario(seed, setup, opening, List.of(faults), 0)))
            .toList();
    results.forEach(ScenarioRun.Result::requireSuccess);
    return results.stream().map(result -> String.join("\n", result.trace())).toList();
  }

  /** These seeds keep their faults as long as {@link Scenario#of} draws in the same way. */
  private static void heals(long... seeds) {
    LongStream.of(seeds).forEach(seed -> heals(Scenario.of(seed)));
  }

  private static void heals(Scenario scenario) {
    ScenarioRun.Result result = ScenarioRun.play(scenario);
    result.requireSuccess();
    assertThat(result.waits()).as("whether a person is needed in %s", scenario).isFalse();
  }
}
