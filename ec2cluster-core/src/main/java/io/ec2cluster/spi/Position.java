package io.ec2cluster.spi;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far a node's data goes; candidates for promotion are compared by it. Only positions in data
 * of the same identity are comparable. Ordered by timeline, then by offset.
 *
 * @param timeline the number of promotions that the data has been through (the Postgres timeline);
 *     always 0 if the engine does not count them, and negative if the data is not known to be
 *     complete up to any point
 * @param offset the position in bytes, or the number of changes if it is {@link #counted}
 * @param text the engine's own notation, for people
 * @param inBytes whether the offset is in bytes. Only then is a distance shown as a size, and
 *     compared with {@code failover-lag}; otherwise {@link EngineNode#followers} alone gives sizes
 */
public record Position(long timeline, long offset, String text, boolean inBytes)
    implements Comparable<Position> {
  private static final Comparator<Position> ORDER =
      Comparator.comparingLong(Position::timeline).thenComparingLong(Position::offset);

  /** A position whose offset is in bytes. For any other unit, use {@link #counted}. */
  public Position(long timeline, long offset, String text) {
    this(timeline, offset, text, true);
  }

  /** A position that counts changes, such as the transactions of MariaDB or MySQL. */
  public static Position counted(long timeline, long changes, String text) {
    return new Position(timeline, changes, text, false);
  }

  @Override
  public int compareTo(Position other) {
    return ORDER.compare(this, other);
  }

  /** Whether this position includes everything up to the other one. */
  public boolean reaches(Position other) {
    return compareTo(other) >= 0;
  }

  /**
   * How far this position is behind the other, in its own unit; empty if they are on different
   * timelines, where the distance is unknown.
   */
  public OptionalLong behind(Position other) {
    return timeline == other.timeline
        ? OptionalLong.of(Math.max(0, other.offset - offset))
        : OptionalLong.empty();
  }

  /** The same as {@link #behind}, but also empty if that is no number of bytes. */
  public OptionalLong bytesBehind(Position other) {
    OptionalLong distance = behind(other);
    return (inBytes && other.inBytes) || distance.equals(OptionalLong.of(0))
        ? distance
        : OptionalLong.empty();
  }

  /** The form that is stored in a role record: {@code <timeline>:<offset>}. */
  public String recorded() {
    return timeline + ":" + offset;
  }

  /** Parses the form that {@link #recorded()} writes, which lacks the unit; else empty. */
  public static Optional<Position> parse(String recorded) {
    List<String> parts = Splitter.on(':').splitToList(recorded);
    Long timeline = parts.size() == 2 ? Longs.tryParse(parts.get(0)) : null;
    Long offset = parts.size() == 2 ? Longs.tryParse(parts.get(1)) : null;
    return timeline == null || offset == null
        ? Optional.empty()
        : Optional.of(new Position(timeline, offset, recorded));
  }

  /** Compares timeline and offset only; the text is just another notation for them. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Position position && compareTo(position) == 0;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(timeline) * 31 + Long.hashCode(offset);
  }
}
