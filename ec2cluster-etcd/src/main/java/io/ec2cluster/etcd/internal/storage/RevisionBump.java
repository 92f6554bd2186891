package io.ec2cluster.etcd.internal.storage;

/**
 * How far a restore raises the revision, so that it is above all that clients have seen. Each
 * generation has a range of its own, because the same snapshot may be restored twice.
 */
public final class RevisionBump {
  private static final long RANGE = 100_000_000_000L;

  /** For a snapshot that is beyond the range already, as when the cluster's record is new. */
  private static final long LEAST = 1_000_000_000L;

  private RevisionBump() {}

  public static long first(int generation) {
    return generation * RANGE;
  }

  static long of(long revision, int generation) {
    long toRange = first(generation) - revision;
    return toRange >= LEAST ? toRange : generation * LEAST;
  }
}
