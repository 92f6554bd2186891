package io.ec2cluster.postgres.internal.format;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where a timeline branched off from its ancestors: the content of a {@code .history} file.
 *
 * @param timeline the timeline whose history this is
 * @param forks its ancestors, the oldest first
 */
public record TimelineHistory(int timeline, List<Fork> forks) {
  public TimelineHistory {
    forks = List.copyOf(forks);
  }

  /**
   * An ancestor and the position where it was left.
   *
   * @param timeline the ancestor
   * @param end the position up to which its log is part of the history
   */
  public record Fork(int timeline, Lsn end) {}

  /** The history of a timeline without ancestors. */
  public static TimelineHistory none(int timeline) {
    return new TimelineHistory(timeline, List.of());
  }

  /**
   * Parses the file. Each line has a timeline, a position and a reason; comments and blank lines
   * are skipped.
   */
  public static TimelineHistory parse(int timeline, String content) {
    List<Fork> forks = new ArrayList<>();
    for (String line : Splitter.on('\n').trimResults().omitEmptyStrings().split(content)) {
      if (!line.startsWith("#")) {
        List<String> fields =
            Splitter.onPattern("\\s+").omitEmptyStrings().limit(3).splitToList(line);
        forks.add(new Fork(Integer.parseInt(fields.get(0)), Lsn.parse(fields.get(1))));
      }
    }
    return new TimelineHistory(timeline, forks);
  }

  /**
   * A timeline from a position on.
   *
   * @param end where it was left; empty for the last one
   */
  public record Stretch(int timeline, Lsn start, Optional<Lsn> end) {}

  /** The parts of this history after the point where a later one has left it, the oldest first. */
  public List<Stretch> notIn(TimelineHistory later) {
    List<Stretch> own = new ArrayList<>();
    Optional<Lsn> begin = Optional.empty();
    for (Fork fork : forks) {
      Optional<Lsn> start =
          later.endOf(fork.timeline()).isPresent() ? later.endOf(fork.timeline()) : begin;
      start
          .filter(fork.end()::isAfter)
          .ifPresent(at -> own.add(new Stretch(fork.timeline(), at, Optional.of(fork.end()))));
      begin = start.map(known -> fork.end());
    }
    Optional<Lsn> start = later.endOf(timeline).isPresent() ? later.endOf(timeline) : begin;
    start.ifPresent(at -> own.add(new Stretch(timeline, at, Optional.empty())));
    return List.copyOf(own);
  }

  /** Where an ancestor was left; empty if the timeline is not an ancestor. */
  public Optional<Lsn> endOf(int ancestor) {
    return forks.stream().filter(fork -> fork.timeline() == ancestor).map(Fork::end).findFirst();
  }
}
