package io.ec2cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ec2cluster.testing.standin.Sample;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/**
 * Leases under seeded schedules of 2 to 4 nodes. {@code -Dec2cluster.sim.seeds=N} runs as many, and
 * {@code -Dec2cluster.sim.seed=S} begins elsewhere.
 */
class LeaseSimulationTest {
  private static final long FIRST_SEED = Long.getLong("ec2cluster.sim.seed", 20260101L);
  private static final long SEEDS = Long.getLong("ec2cluster.sim.seeds", 400L);
  private static final long OTHERS = Sample.number(800, 9_600);

  @Test
  void neverTwoHoldersWhateverIsLostOrLate(TestReporter reporter) {
    run(FIRST_SEED, SEEDS, false, reporter);
  }

  @Test
  void neverTwoLeadersOfAnElectionAndNoFormerOneInDns(TestReporter reporter) {
    run(FIRST_SEED, SEEDS / 2, true, reporter);
  }

  @Test
  @Tag("ci")
  void theRulesHoldInEveryOtherSchedule(TestReporter reporter) {
    long first = FIRST_SEED + SEEDS + Sample.before(OTHERS);
    run(first, OTHERS, false, reporter);
    run(first, OTHERS, true, reporter);
  }

  private static void run(long first, long count, boolean election, TestReporter reporter) {
    long moves = 0;
    long grants = 0;
    try (LockstepThreads two = new LockstepThreads(2);
        LockstepThreads three = new LockstepThreads(3);
        LockstepThreads four = new LockstepThreads(4)) {
      LockstepThreads[] stages = {two, three, four};
      for (long seed = first; seed < first + count; seed++) {
        int size = (int) Math.floorMod(seed, 3L);
        LeaseScenario play = new LeaseScenario(seed, stages[size], 2 + size, election);
        Optional<Throwable> failure = play.run();
        moves += play.moves();
        grants += play.grants();
        if (failure.isPresent()) {
          fail("seed " + seed + "\n" + String.join("\n", play.trace()), failure.get());
        }
      }
    }

    reporter.publishEntry("from seed " + first, moves + " moves, " + grants + " grants");
    assertThat(grants).as("a schedule has some grants").isGreaterThan(count);
  }
}
