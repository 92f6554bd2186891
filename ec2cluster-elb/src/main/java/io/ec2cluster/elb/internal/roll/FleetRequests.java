package io.ec2cluster.elb.internal.roll;

import io.ec2cluster.Time;
import io.ec2cluster.elb.internal.balancer.Answers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares a fleet's failed requests with those before the roll, for a load balancer that counts
 * them only by the minute, for all instances together, and late. For use by one thread.
 */
public final class FleetRequests {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration BEFORE = Duration.ofMinutes(15);
  private static final Duration BETWEEN_READINGS = Duration.ofSeconds(20);

  /** A minute is complete once a later one has data, or this long after its beginning. */
  private static final Duration LATEST_ARRIVAL = Duration.ofMinutes(5);

  private final String balancer;
  private final Source source;
  private final double margin;
  private final int fleet;
  private final Time time;
  private final Answers before;
  private NavigableMap<Instant, Answers> minutes = new TreeMap<>();
  private Optional<Instant> first = Optional.empty();
  private Instant readAt = Instant.MIN;

  /** Reads the minutes of a time that have any data, each by its beginning. */
  @FunctionalInterface
  public interface Source {
    NavigableMap<Instant, Answers> read(Instant from, Instant to);
  }

  /**
   * Reads the minutes before the roll, and throws if they cannot be read.
   *
   * @param margin by how much a restarted instance's share may exceed that of the old release
   * @param fleet the number of instances
   */
  public FleetRequests(
      String balancer, Source source, Instant rollBegun, double margin, int fleet, Time time) {
    this.balancer = balancer;
    this.source = source;
    this.margin = margin;
    this.fleet = fleet;
    this.time = time;
    Instant end = minuteOf(rollBegun);
    this.before = sum(source.read(end.minus(BEFORE), end).headMap(end).values());
  }

  /**
   * Says what has failed since restarted instances began to serve. Throws if it cannot be read.
   *
   * @param restarted how many of them serve
   */
  Optional<String> findFault(int restarted) {
    Instant now = time.now();
    first = first.or(() -> Optional.of(minuteOf(now)));
    if (readAt.plus(BETWEEN_READINGS).isBefore(now)) {
      minutes = source.read(first.get(), minuteOf(now).plus(MINUTE));
      readAt = now;
    }
    // The failures of a minute may arrive before its requests.
    Collection<Answers> complete =
        minutes.entrySet().stream()
            .filter(minute -> isComplete(minute.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    double allowed = margin * Math.min(1, (double) restarted / fleet);
    return Stream.concat(complete.stream(), Stream.of(sum(complete)))
        .filter(since -> FailedRequests.exceeds(since, before, allowed))
        .findFirst()
        .map(since ->
            "%s has failed %s requests, and %s before the roll".formatted(balancer, since, before));
  }

  /** Whether a whole minute after a moment has been judged. An idle fleet is not waited for. */
  boolean covers(Instant moment) {
    return (before.total() == 0 && sum(minutes.values()).total() == 0)
        || isComplete(minuteOf(moment).plus(MINUTE));
  }

  private boolean isComplete(Instant minute) {
    return minutes.tailMap(minute, false).values().stream().anyMatch(later -> later.total() > 0)
        || readAt.isAfter(minute.plus(LATEST_ARRIVAL));
  }

  private static Instant minuteOf(Instant moment) {
    return moment.truncatedTo(ChronoUnit.MINUTES);
  }

  private static Answers sum(Collection<Answers> counts) {
    return counts.stream().reduce(Answers.NONE, Answers::plus);
  }
}
