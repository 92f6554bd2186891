package io.ec2cluster.postgres.internal.pooler;

import java.util.List;

/**
 * Gives the primary's connections to the pools that need them. The members do not talk about it:
 * each sees its own pools, and how many sessions the primary has.
 *
 * @param capacity how many sessions of ordinary users the primary takes
 * @param members how many poolers there are. Clients stay with a former primary's, so all count
 * @param sessions how many the applications have now, through any pooler or none
 */
record ConnectionBudget(int capacity, int members, int sessions) {
  /** The rest is for the agents, and for new clients of the server's own port. */
  private static final int USUAL_PERCENT = 80;

  /** A pooler that has too little goes up to this, which makes the others give way. */
  private static final int HIGHEST_PERCENT = 90;

  private static final int SMALLEST_SHARE = 2;

  /**
   * The limits for a pooler with these pools in use. Pools that need little leave the rest to the
   * busy ones, which get equal parts.
   *
   * @param wanted the largest size
   * @param expected how many pools may get busy at once
   */
  PoolLimits limits(List<Pool> pools, int wanted, int expected) {
    int own = pools.stream().mapToInt(Pool::connections).sum();
    int share = share(pools, own);
    // All members see the same free connections, so each takes only its part of them in a round.
    int total = Math.min(share, own + Math.max(SMALLEST_SHARE, (share - own) / members));
    int busiest = pools.stream().mapToInt(Pool::demand).max().orElse(0);
    int largest = Math.min(wanted, Math.max(total / Math.max(1, expected), 2 * busiest));
    int size = 1;
    while (size < largest && taken(pools, size) < total && taken(pools, size + 1) <= share) {
      size++;
    }
    return new PoolLimits(size, total, pools.size() > share);
  }

  /** What the others leave. If that is less, an equal part, and a connection for every pool. */
  private int share(List<Pool> pools, int own) {
    int others = Math.max(0, sessions - own);
    int without =
        (int) pools.stream().filter(pool -> pool.connections() == 0 && pool.waiting() > 0).count();
    int oneEach = without > 0 ? own + without : taken(pools, 1);
    int due = Math.max(percent(USUAL_PERCENT) / members, oneEach);
    int left = percent(USUAL_PERCENT) - others;
    return Math.max(
        SMALLEST_SHARE, Math.max(left, Math.min(due, percent(HIGHEST_PERCENT) - others)));
  }

  private static int taken(List<Pool> pools, int size) {
    return pools.stream().mapToInt(pool -> Math.min(size, pool.demand())).sum();
  }

  /** For a pooler that leads to another cluster, whose sessions it cannot see: a fixed part. */
  ConnectionBudget forwarded() {
    return new ConnectionBudget(capacity / members, 1, 0);
  }

  boolean isExceeded() {
    return sessions > percent(HIGHEST_PERCENT);
  }

  private int percent(int percent) {
    return capacity * percent / 100;
  }
}
