package io.ec2cluster.elb.internal.roll;

import com.google.common.collect.Maps;
import io.ec2cluster.Time;
import io.ec2cluster.elb.internal.balancer.Answers;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the failed requests of restarted instances with those of the instances that the roll has
 * not reached, in one load balancer. For use by one thread.
 */
final class FailedRequests {
  private static final int FEWEST_FAILURES = 5;
  private static final int FEWEST_TO_COMPARE = 20;

  /** In standard deviations. Chance gives that once in more than 4,000 comparisons. */
  private static final double BEYOND_CHANCE = 3.5;

  /** A share that is higher by this much needs no longer look. A smaller one may be a blip. */
  private static final double GLARING = 0.1;

  /** A count begins anew after this time and so many requests, so that a late fault stands out. */
  private static final Duration WINDOW = Duration.ofMinutes(1);

  private static final int FULL_WINDOW = 1000;

  private final double margin;
  private final Time time;
  private final Map<String, Tally> tallies = new TreeMap<>();
  private Map<String, Answers> counters = Map.of();
  private Answers beforeRoll = Answers.NONE;
  private Answers oldRelease = Answers.NONE;

  /** The requests of an instance, and those of the old release in the same time. */
  private record Tally(long begun, Answers own, Answers others) {}

  FailedRequests(double margin, Time time) {
    this.margin = margin;
    this.time = time;
  }

  /** Takes the next reading of the counters. */
  void add(Map<String, Answers> reading, ReleaseSides sides) {
    if (counters.isEmpty()) {
      beforeRoll = sum(reading, sides.old());
    }
    Map<String, Answers> recent = new HashMap<>();
    reading.forEach((id, now) -> recent.put(id, now.since(counters.getOrDefault(id, now))));
    counters = reading;
    Answers others = sum(recent, sides.old());
    oldRelease = oldRelease.plus(others);
    tallies.keySet().retainAll(sides.restarted());
    tallies.replaceAll((id, tally) ->
        new Tally(
            tally.begun(),
            tally.own().plus(recent.getOrDefault(id, Answers.NONE)),
            tally.others().plus(others)));
    sides.restarted().forEach(id -> tallies.putIfAbsent(id, emptyTally()));
  }

  /**
   * The instances that fail more requests than the old release, with the figures.
   *
   * @param last whether a watch ends with this look
   */
  Map<String, String> findFaults(boolean last) {
    Map<String, String> faults = new TreeMap<>();
    tallies.forEach((id, tally) ->
        compare(tally.own(), tally.others(), last || isFull(tally))
            .ifPresent(figures -> faults.put(id, "it has failed " + figures)));
    if (faults.isEmpty()) {
      // With little traffic, only all of them together have enough requests.
      Answers all = tallies.values().stream().map(Tally::own).reduce(Answers.NONE, Answers::plus);
      Answers others =
          tallies.values().stream()
              .map(Tally::others)
              .max(Comparator.comparingLong(Answers::total))
              .orElse(Answers.NONE);
      compare(all, others, last)
          .ifPresent(figures ->
              Maps.filterValues(tallies, tally -> tally.own().failed() > 0)
                  .keySet()
                  .forEach(id -> faults.put(id, "the restarted instances have failed " + figures)));
    }
    tallies.replaceAll((_, tally) -> isFull(tally) ? emptyTally() : tally);
    return faults;
  }

  private static Answers sum(Map<String, Answers> counts, Set<String> instances) {
    return Maps.filterKeys(counts, instances::contains).values().stream()
        .reduce(Answers.NONE, Answers::plus);
  }

  private Tally emptyTally() {
    return new Tally(time.nanos(), Answers.NONE, Answers.NONE);
  }

  private boolean isFull(Tally tally) {
    return tally.own().total() >= FULL_WINDOW && time.nanos() - tally.begun() >= WINDOW.toNanos();
  }

  /** Compares with the most recent figures that are large enough. */
  private Optional<String> compare(Answers own, Answers meanwhile, boolean settled) {
    Answers others =
        Stream.of(meanwhile, oldRelease)
            .filter(count -> count.total() >= FEWEST_TO_COMPARE)
            .findFirst()
            .orElse(beforeRoll.plus(oldRelease));
    return exceeds(own, others, settled ? margin : Math.max(margin, GLARING))
        ? Optional.of("%s requests, and the old release %s".formatted(own, others))
        : Optional.empty();
  }

  /** The test for two proportions: whether a share is higher by a margin, and not by chance. */
  static boolean exceeds(Answers own, Answers others, double margin) {
    double excess = own.share() - others.share();
    if (own.failed() < FEWEST_FAILURES || excess <= margin) {
      return false;
    }
    long ours = Math.max(own.total(), own.failed());
    long theirs = Math.max(others.total(), FEWEST_TO_COMPARE);
    double pooled = (own.failed() + others.share() * theirs) / (ours + theirs);
    double deviation = Math.sqrt(pooled * (1 - pooled) * (1.0 / ours + 1.0 / theirs));
    return excess > BEYOND_CHANCE * deviation;
  }
}
