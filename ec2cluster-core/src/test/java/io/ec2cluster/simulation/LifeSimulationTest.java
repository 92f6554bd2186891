package io.ec2cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/**
 * The whole life of a role, all its operations, under seeded schedules: as many, and with the same
 * properties, as in {@link ElectionSimulationTest}.
 */
class LifeSimulationTest {
  private static final long FIRST_SEED = Long.getLong("ec2cluster.sim.seed", 20260101L);
  private static final long SEEDS = Long.getLong("ec2cluster.sim.seeds", 200L);
  private static final long OTHERS = 19_800;

  @Test
  void everyScheduleKeepsTheRulesAndGetsSomewhere(TestReporter reporter) {
    run(FIRST_SEED, SEEDS, reporter);
  }

  @Test
  @Tag("ci")
  @Tag("full")
  void everyOtherScheduleKeepsTheRules(TestReporter reporter) {
    run(FIRST_SEED + SEEDS, OTHERS, reporter);
  }

  @Test
  void aPrimaryThatIsBackEndsTheClaimOfANodeWithoutData(TestReporter reporter) {
    run(20267225, 1, reporter);
  }

  @Test
  @Tag("ci")
  @Tag("full")
  void sameSeedGivesTheSameTrace() {
    try (Simulation one = new Simulation();
        Simulation other = new Simulation()) {
      assertThat(LongStream.range(FIRST_SEED, FIRST_SEED + 50))
          .allSatisfy(
              seed -> {
                Simulation.Outcome first = one.live(seed, Sabotage.NONE, true);
                Simulation.Outcome again = other.live(seed, Sabotage.NONE, true);
                assertThat(again.trace()).isEqualTo(first.trace()).hasSizeGreaterThan(3);
              });
    }
  }

  private static void run(long first, long count, TestReporter reporter) {
    Search search = Search.ofLives(Sabotage.NONE);

    Optional<Long> failing = search.firstFailure(first, count);

    reporter.publishEntry(
        "from seed " + first, search.schedules() + " schedules, " + search.moves() + " steps");
    failing.ifPresent(
        seed -> {
          try (Simulation simulation = new Simulation()) {
            Simulation.Outcome outcome = simulation.live(seed, Sabotage.NONE, true);
            fail("seed " + seed + "\n" + String.join("\n", outcome.trace()));
          }
        });
  }
}
