package io.ec2cluster.etcd.internal.upkeep;

import java.util.OptionalLong;

/**
 * Decides when history is dropped before its hour is over, so that it never stops the writes. etcd
 * reuses the freed pages, so the file then grows no further. For use by one thread.
 */
final class EarlyCompaction {
  /** Below the size at which a file is defragmented, which holds its member's clients up. */
  private static final long HALF_FROM = 70;

  private static final long ALL_FROM = 85;

  /** If the keys themselves take the room, another compaction would only cut watchers off. */
  private static final long LEAST_CHANGE = 2;

  private OptionalLong lastAt = OptionalLong.empty();

  /**
   * The oldest revision to keep; empty if nothing is to be dropped.
   *
   * @param percent how much of its quota the fullest member has in use
   */
  OptionalLong next(long percent, long compacted, long revision) {
    long oldest = Math.max(compacted, 0);
    long kept = percent >= ALL_FROM ? revision : oldest + (revision - oldest) / 2;
    if (percent < HALF_FROM) {
      lastAt = OptionalLong.empty();
      return OptionalLong.empty();
    }
    boolean inVain = lastAt.isPresent() && Math.abs(percent - lastAt.getAsLong()) < LEAST_CHANGE;
    return inVain || kept <= oldest ? OptionalLong.empty() : OptionalLong.of(kept);
  }

  /** Notes that the history was dropped at this share of the quota. */
  void done(long percent) {
    lastAt = OptionalLong.of(percent);
  }
}
