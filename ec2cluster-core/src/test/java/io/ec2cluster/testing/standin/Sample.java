package io.ec2cluster.testing.standin;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The cases that a long test runs: all of them with Maven's profile {@code full}, and otherwise a
 * sample that is the same for every commit.
 */
public final class Sample {
  /** Whether every case is run. */
  public static final boolean FULL = Boolean.getBoolean("ec2cluster.test.full");

  private Sample() {}

  /** Every {@code step}th of these cases, beginning with the first. */
  public static <T> List<T> of(List<T> cases, int step) {
    return IntStream.range(0, cases.size())
        .filter(number -> FULL || number % step == 0)
        .mapToObj(cases::get)
        .toList();
  }

  /** How many of {@code all} seeds are run: one in {@code step}. */
  public static long count(long all, int step) {
    return FULL ? all : all / step;
  }

  /** The seed of a test that draws its faults: {@code ec2cluster.test.seed}, by default 1. */
  public static long seed() {
    return Long.getLong("ec2cluster.test.seed", 1);
  }
}
