package io.ec2cluster.testing.standin;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The cases that a long test runs: usually a few, and all in the exhaustive run before a release.
 * The seed chooses among them, so that runs with consecutive seeds get to every case.
 */
public final class Sample {
  /** Whether every case is run: {@code -Dec2cluster.test.exhaustive}. */
  public static final boolean EXHAUSTIVE = Boolean.getBoolean("ec2cluster.test.exhaustive");

  private Sample() {}

  /** The number that is meant for this run. */
  public static int number(int usual, int exhaustive) {
    return EXHAUSTIVE ? exhaustive : usual;
  }

  /** How many schedules the earlier seeds have had, if each has had {@code count}. */
  public static long before(long count) {
    return (seed() - 1) * count;
  }

  /** Every {@code step}th of these cases, and at least one. The exhaustive run gets all. */
  public static <T> List<T> of(List<T> cases, int step) {
    return IntStream.range(0, cases.size())
        .filter(index -> EXHAUSTIVE || (index + 1 - seed()) % Math.min(step, cases.size()) == 0)
        .mapToObj(cases::get)
        .toList();
  }

  /** One of these cases. The exhaustive run gets all. */
  public static <T> List<T> oneOf(List<T> cases) {
    return of(cases, cases.size());
  }

  /** The seed that chooses cases and draws faults: {@code ec2cluster.test.seed}, by default 1. */
  public static long seed() {
    return Long.getLong("ec2cluster.test.seed", 1);
  }
}
