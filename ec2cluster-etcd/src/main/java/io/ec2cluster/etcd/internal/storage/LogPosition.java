package io.ec2cluster.etcd.internal.storage;

/** The last entry of a log. As in an election, a later term is newer than a longer log. */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
  public static final LogPosition NONE = new LogPosition(0, 0);

  @Override
  public int compareTo(LogPosition other) {
    return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
  }

  @Override
  public String toString() {
    return "term " + term + ", index " + index;
  }
}
