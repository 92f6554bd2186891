package io.ec2cluster.postgres.internal.pooler;

import java.util.Map;

/**
 * How many connections a pooler may open. PgBouncer has no limit for their sum.
 *
 * @param size for each pool
 * @param total for each database and for each user, which holds back a burst until the next size.
 *     It cannot replace the size, because under it one busy pool keeps all others out (objects.c,
 *     evict_connection)
 * @param crowded whether there are more pools than connections, so that none may keep an idle one
 */
record PoolLimits(int size, int total, boolean crowded) {
  static final String PER_DATABASE = "max_db_connections";

  /** PgBouncer's settings apart from the size, which a pause changes too. */
  Map<String, String> settings() {
    return Map.of(
        PER_DATABASE,
        String.valueOf(total),
        "max_user_connections",
        String.valueOf(total),
        "server_idle_timeout",
        crowded ? "0.1" : "30");
  }
}
