package io.ec2cluster.internal.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import io.ec2cluster.spi.Backups.Span;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The times that can be restored, and those between and after them that cannot.
 *
 * @param periods in the order of time
 * @param gaps likewise
 * @param latest whether the latest state that the repository has can be restored
 */
public record RestorableTimes(List<Period> periods, List<Gap> gaps, boolean latest) {
  /** Not a fault: a restore takes time, and a primary's last moments are not archived. */
  static final String NEW_HISTORY =
      "the cluster was upgraded, restored or lost its primary, and no commit of this time is archived";

  /** Times that can be restored, both ends included. */
  public record Period(Instant from, Instant until) {}

  /**
   * Times that cannot.
   *
   * @param until empty if no later time can be restored
   */
  public record Gap(Instant from, Optional<Instant> until, String cause) {}

  static RestorableTimes of(List<Span> all, Predicate<String> damaged) {
    List<Span> spans = all.stream().sorted(Comparator.comparing(Span::from)).toList();
    List<Span> merged = new ArrayList<>();
    spans.stream().filter(span -> !damaged.test(span.backup())).forEach(span -> add(span, merged));
    boolean latest = spans.stream().anyMatch(span -> span.latest() && !damaged.test(span.backup()));
    List<Gap> gaps = new ArrayList<>();
    for (int index = 0; index < merged.size() - (latest ? 1 : 0); index++) {
      Span before = merged.get(index);
      Optional<Instant> until = merged.stream().skip(index + 1L).findFirst().map(Span::from);
      Optional<String> damage =
          spans.stream()
              .filter(span -> damaged.test(span.backup()))
              .filter(span -> span.latest() || span.until().isAfter(before.until()))
              .filter(span -> until.map(span.from()::isBefore).orElse(true))
              .findFirst()
              .map(span -> "backup " + span.backup() + " is damaged");
      gaps.add(new Gap(before.until(), until, damage.or(before::obstacle).orElse(NEW_HISTORY)));
    }
    return new RestorableTimes(
        merged.stream().map(span -> new Period(span.from(), span.until())).toList(), gaps, latest);
  }

  private static void add(Span span, List<Span> merged) {
    if (merged.isEmpty() || span.from().isAfter(Iterables.getLast(merged).until())) {
      merged.add(span);
      return;
    }
    Span before = merged.remove(merged.size() - 1);
    Span longer = Comparators.max(span, before, Comparator.comparing(Span::until));
    merged.add(
        new Span(
            longer.backup(), before.from(), longer.until(), longer.latest(), longer.obstacle()));
  }

  public Optional<Instant> from() {
    return periods.stream().findFirst().map(Period::from);
  }

  public Optional<Instant> until() {
    return periods.stream().reduce((earlier, later) -> later).map(Period::until);
  }

  /** The gap in which a time lies. */
  public Optional<Gap> gapAt(Instant time) {
    return gaps.stream()
        .filter(gap -> time.isAfter(gap.from()) && gap.until().map(time::isBefore).orElse(true))
        .findFirst();
  }

  /** Why the latest state cannot be restored. */
  public String whyNotLatest() {
    return gapAt(Instant.MAX).map(Gap::cause).orElse("no backup is whole");
  }
}
