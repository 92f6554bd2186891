package io.ec2cluster.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ec2cluster.internal.failover.SimulatedCluster.Kind;
import io.ec2cluster.testing.standin.Sample;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Automatic failover under seeded schedules of 2 to 4 nodes. {@code -Dec2cluster.sim.seeds=N} runs
 * as many, {@code -Dec2cluster.sim.seed=S} begins elsewhere; with one seed that replays it.
 */
class FailoverSimulationTest {
  private static final long FIRST_SEED = Long.getLong("ec2cluster.sim.seed", 1L);
  private static final long SEEDS = Long.getLong("ec2cluster.sim.seeds", 500L);
  private static final long OTHERS = 19_500;

  /** Until a missing rule has to be noticed. */
  private static final long SEARCHED = 20_000;

  /** Where the search begins for the rules whose lack few schedules show. */
  private static final Map<SafetyRule, Long> FOUND_AT =
      Map.of(
          SafetyRule.END_FIRST,
          2702L,
          SafetyRule.ALL_PROMISE,
          10_157L,
          SafetyRule.MAYBE_NAMED,
          6995L,
          SafetyRule.STOPPED_FIRST,
          1980L,
          SafetyRule.CAUGHT_UP,
          2047L,
          SafetyRule.WAIVER_ON_DISK,
          2310L,
          SafetyRule.OFFER_TAKEN,
          294L);

  @Test
  void neverTwoPrimariesAndSoonOneAgain(TestReporter reporter) {
    run(FIRST_SEED, SEEDS, reporter);
  }

  @Test
  void aPromotedNodeKeepsReadingTheRecordAfterThreeOutdatedAnswers() {
    assertThat(SimulatedCluster.of(Kind.PROTOCOL, 9915).run()).isEmpty();
  }

  @Test
  void nobodyTakesOverFromAPrimaryThatIsHealthy() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      SimulatedCluster world = SimulatedCluster.of(Kind.HARMLESS, seed);
      Optional<Throwable> broken = world.run();
      if (broken.isPresent()) {
        fail(story(seed, world, broken.get()), broken.get());
      }
      assertThat(world.takeovers())
          .as("seed %d: %s", seed, String.join("\n", world.trace()))
          .isZero();
    }
  }

  @Test
  void theRulesHealTheClusterOnceTheFaultsAreOver() {
    assertThat(play(Kind.HEALING, FIRST_SEED, SEEDS / 10, SimulatedCluster::handovers))
        .as("handovers")
        .isGreaterThanOrEqualTo(SEEDS / 100);
  }

  @Test
  @Tag("ci")
  @Tag("full")
  void alsoInOtherSchedules() {
    play(Kind.HEALING, FIRST_SEED + SEEDS / 10, OTHERS / 10, SimulatedCluster::handovers);
  }

  @Test
  void neverTwoPrimariesWithTheRoleInTheTable() {
    play(Kind.TABLE, SEEDS);
  }

  @Test
  void thePrimaryOutlastsTheTableAndThenItsReplicas() {
    play(Kind.OUTAGE, SEEDS / 10);
  }

  @Test
  void anyOneNodeMayDieAtAnyMomentOfAHandover() {
    play(Kind.DEATH, SEEDS / 5);
  }

  @Test
  void theRulesHoldWhileTheRoleMoves() {
    assertThat(play(Kind.MOVES, FIRST_SEED, SEEDS / 2, world -> world.storage.moves()))
        .as("moves")
        .isGreaterThanOrEqualTo(SEEDS / 2);
  }

  @Test
  void aPrimaryThatDiedDuringAPauseIsReplacedWithoutLoss() {
    assertThat(play(Kind.PAUSED, FIRST_SEED, SEEDS, world -> world.abandoned))
        .isGreaterThanOrEqualTo(SEEDS / 20);
  }

  private static void play(Kind kind, long count) {
    play(kind, FIRST_SEED, count, SimulatedCluster::takeovers);
  }

  /** Returns the sum of what is counted. */
  private static long play(
      Kind kind, long first, long count, ToIntFunction<SimulatedCluster> counted) {
    long sum = 0;
    for (long seed = first; seed < first + Math.max(1, count); seed++) {
      SimulatedCluster world = SimulatedCluster.of(kind, seed);
      Optional<Throwable> broken = world.run();
      if (broken.isPresent()) {
        fail(story(seed, world, broken.get()), broken.get());
      }
      sum += counted.applyAsInt(world);
    }
    return sum;
  }

  @Test
  @Tag("ci")
  void theRulesHoldInEveryOtherSchedule(TestReporter reporter) {
    run(FIRST_SEED + SEEDS, Sample.count(OTHERS, 12), reporter);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("ci")
  void aRuleThatIsLeftOutIsNoticed(SafetyRule rule, TestReporter reporter) {
    OptionalLong noticed =
        LongStream.iterate(FOUND_AT.getOrDefault(rule, 0L), seed -> seed + 1)
            .limit(SEARCHED)
            .filter(seed -> new SimulatedCluster(seed, Optional.of(rule)).run().isPresent())
            .findFirst();

    assertThat(noticed).as(rule.text).isPresent();
    assertThat(SimulatedCluster.keeping(noticed.getAsLong(), rule).run())
        .as("with the rule")
        .isEmpty();
    reporter.publishEntry(rule.name(), "seed " + noticed.getAsLong());
  }

  private static String story(long seed, SimulatedCluster world, Throwable broken) {
    return String.join("\n", world.trace())
        + "\nseed %d after %s: %s".formatted(seed, Duration.ofNanos(world.now()), broken);
  }

  private static void run(long first, long count, TestReporter reporter) {
    AtomicInteger takeovers = new AtomicInteger();
    AtomicInteger off = new AtomicInteger();
    AtomicLong longest = new AtomicLong();
    AtomicLong back = new AtomicLong();
    LongStream.range(first, first + count)
        .parallel()
        .forEach(
            seed -> {
              SimulatedCluster world = new SimulatedCluster(seed, Optional.empty());
              Optional<Throwable> broken = world.run();
              if (broken.isPresent()) {
                fail(story(seed, world, broken.get()), broken.get());
              }
              takeovers.addAndGet(world.takeovers());
              off.addAndGet(world.back().isPresent() ? 0 : 1);
              longest.accumulateAndGet(world.longest().toMillis(), Math::max);
              back.accumulateAndGet(world.back().orElse(Duration.ZERO).toMillis(), Math::max);
            });

    reporter.publishEntry(
        "%d schedules from seed %d".formatted(count, first),
        "%d takeovers; two primaries for %d ms at most, after a thaw; a primary again after %d ms at most, but %d times failover was off"
            .formatted(takeovers.get(), longest.get(), back.get(), off.get()));
    assertThat(takeovers.get())
        .as("a schedule has a takeover now and then")
        .isGreaterThan((int) (count / 4));
  }
}
