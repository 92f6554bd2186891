package io.ec2cluster.elb.internal.roll;

import com.google.common.collect.Comparators;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The user's alarms, by which a roll judges its release. */
public final class ReleaseAlarms {
  public static final ReleaseAlarms NONE = new ReleaseAlarms(List.of(), _ -> List.of());

  private final List<String> names;
  private final Function<List<String>, List<Alarm>> source;

  /**
   * An alarm at one moment.
   *
   * @param raised the reason, if it is raised
   * @param delay how long a fault has to last to raise it; empty if that is not known
   * @param parts the alarms that a composite alarm is made of; none if they are not known
   */
  public record Alarm(
      String name, Optional<String> raised, Optional<Duration> delay, List<String> parts) {}

  /** Alarms of a source, which returns those of the names that exist. */
  public ReleaseAlarms(List<String> names, Function<List<String>, List<Alarm>> source) {
    this.names = List.copyOf(names);
    this.source = source;
  }

  /** Refuses a roll in which an alarm could say nothing about the release. */
  public void requireUsable(Duration watch) {
    for (Alarm alarm : read(UsageException::new)) {
      if (alarm.raised().isPresent()) {
        throw new RefusedException(
            "the alarm '%s' is raised already (%s), so it cannot judge a release. Wait for it to end, or take it out of elb.alarms on this instance to roll a repair. Nothing was changed"
                .formatted(alarm.name(), alarm.raised().get()));
      }
      Duration delay = delayOf(alarm);
      if (watch.compareTo(delay) <= 0) {
        throw new UsageException(
            "elb.watch or --watch: found %s, expected more than the %s that the alarm '%s' needs, and time for its metric to arrive"
                .formatted(TimeLimit.rounded(watch), TimeLimit.rounded(delay), alarm.name()));
      }
    }
  }

  /** A composite alarm takes as long as the slowest of its parts. Those may form a cycle. */
  private Duration delayOf(Alarm top) {
    Duration longest = Duration.ZERO;
    Set<String> seen = new HashSet<>(Set.of(top.name()));
    Deque<Alarm> left = new ArrayDeque<>(List.of(top));
    while (!left.isEmpty()) {
      Alarm alarm = left.remove();
      if (alarm.parts().isEmpty()) {
        longest =
            Comparators.max(longest, alarm.delay().orElseThrow(() -> unknown(top, alarm.name())));
      }
      List<String> parts = alarm.parts().stream().filter(seen::add).toList();
      List<Alarm> found = parts.isEmpty() ? List.of() : source.apply(parts);
      for (String part : parts) {
        left.add(
            found.stream()
                .filter(one -> one.name().equals(part))
                .findFirst()
                .orElseThrow(() -> unknown(top, part)));
      }
    }
    return longest;
  }

  private static UsageException unknown(Alarm top, String part) {
    return new UsageException(
        "elb.alarms: found '%s', and CloudWatch does not tell how long the alarm '%s' needs to be raised, so a roll could outrun it. Name metric alarms with a period instead. Nothing was changed"
            .formatted(top.name(), part));
  }

  /** Says which alarm is raised. Throws if that cannot be known. */
  Optional<String> findRaised() {
    return read(EnvironmentException::new).stream()
        .flatMap(alarm ->
            alarm
                .raised()
                .map(why -> "the alarm '%s' is raised (%s)".formatted(alarm.name(), why))
                .stream())
        .findFirst();
  }

  private List<Alarm> read(Function<String, Ec2ClusterException> ifMissing) {
    List<Alarm> alarms = source.apply(names);
    for (String name : names) {
      if (alarms.stream().noneMatch(alarm -> alarm.name().equals(name))) {
        throw ifMissing.apply(
            "elb.alarms: found '%s', expected the name of a CloudWatch alarm in this account and region"
                .formatted(name));
      }
    }
    return alarms;
  }
}
