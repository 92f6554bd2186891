package io.ec2cluster.postgres.internal.pooler;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Judges a PgBouncer by the clients that it makes wait or turns away.
 *
 * @param clients how many are connected, or are logging in
 */
record PoolerLoad(ConsoleTables.Row settings, int clients, List<Pool> pools) {
  static final String QUESTION = ConsoleTables.question("CONFIG", "LISTS", "POOLS");

  private static final Duration SLOW = Duration.ofSeconds(1);

  /** Longer than a handover holds clients. */
  private static final Duration STUCK = Duration.ofSeconds(15);

  private static final Duration LONG_TRANSACTION = Duration.ofSeconds(5);

  /** Clients that give up never wait for long, so a pool full of such transactions is stuck too. */
  private static final Duration LEAKED = Duration.ofMinutes(1);

  private static final int NEARLY_FULL_PERCENT = 90;

  static PoolerLoad of(ConsoleTables shown) {
    return new PoolerLoad(
        shown.pairs(0, "key", "value"),
        shown.pairs(1, "list", "items").number("used_clients"),
        Pool.inUse(shown.rows(2)));
  }

  /** Its console lets the members in even at the limit. */
  Optional<Finding> clientLimit(String pooler) {
    int most = settings.number(PoolerConfig.MOST_CLIENTS);
    if (most == 0 || clients * 100L < (long) most * NEARLY_FULL_PERCENT) {
      return Optional.empty();
    }
    String fix =
        "close idle clients, or make the applications' own pools smaller"
            + (most < PoolerConfig.CLIENTS
                ? "; or raise its limit of open files, and restart it"
                : "");
    return Optional.of(
        clients >= most
            ? Finding.problem(
                "%s turns new clients away, because it has its limit of %s".formatted(pooler, most),
                fix)
            : Finding.warning(
                "%s has %s of the %s clients that it takes".formatted(pooler, clients, most), fix));
  }

  /** The pool whose clients have waited longest, if that is worth a word. */
  Optional<Pool> slowest() {
    return pools.stream()
        .filter(pool -> pool.longestWait().compareTo(SLOW) >= 0)
        .max(Comparator.comparing(Pool::longestWait));
  }

  /**
   * Why the clients of that pool wait.
   *
   * @param open the pooler's transactions, the oldest first
   * @param wanted the largest size of a pool
   */
  Finding waiting(String pooler, Pool pool, List<OpenTransaction> open, int wanted) {
    List<OpenTransaction> own = open.stream().filter(one -> one.isIn(pool)).toList();
    List<OpenTransaction> old = olderThan(LONG_TRANSACTION, own);
    String cause;
    String fix;
    if (!old.isEmpty() && 2 * old.size() >= pool.connections()) {
      cause =
          "long transactions hold %s of its %s connections for them, above all %s"
              .formatted(old.size(), pool.connections(), old.get(0).text());
      fix =
          "end them in the application, or with pg_terminate_backend on the primary, and set idle_in_transaction_session_timeout";
    } else if (pool.connections() >= wanted) {
      cause = "all of its %s connections for them are busy".formatted(pool.connections());
      fix = "make the transactions shorter, or raise postgres.pooler-size";
    } else if (isAtItsShare(pool)) {
      cause = "the primary has room for only %s connections for them".formatted(pool.connections());
      fix = "raise max_connections, and see that the node's agent runs";
    } else {
      cause = "it is paused, or the primary gives it no connection";
      fix = "unless a handover or restart is running, see the pooler's log";
    }
    String fact =
        "clients of the user '%s' in the database '%s' wait at %s (%s now, for up to %s), because %s"
            .formatted(
                pool.user(),
                pool.database(),
                pooler,
                pool.waiting(),
                TimeLimit.rounded(pool.longestWait()),
                cause);
    boolean leaked = olderThan(LEAKED, own).size() >= Math.max(1, pool.connections());
    return leaked || pool.longestWait().compareTo(STUCK) >= 0
        ? Finding.problem(fact, fix)
        : Finding.warning(fact, fix);
  }

  private boolean isAtItsShare(Pool pool) {
    int total = settings.number(PoolLimits.PER_DATABASE);
    return pool.connections() >= settings.number(PoolerConfig.POOL_SIZE)
        || (total > 0 && pools.stream().mapToInt(Pool::connections).sum() >= total);
  }

  private static List<OpenTransaction> olderThan(Duration age, List<OpenTransaction> all) {
    return all.stream().filter(one -> one.age().compareTo(age) >= 0).toList();
  }
}
