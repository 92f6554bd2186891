package io.ec2cluster.postgres.internal.pooler;

import java.time.Duration;
import java.util.List;

/**
 * A row of SHOW POOLS: the connections of one user to one database.
 *
 * @param busy the connections to the server that are in use, or being opened or reset
 * @param idle the others
 * @param waiting how many clients wait for one
 */
record Pool(String database, String user, int busy, int idle, int waiting, Duration longestWait) {
  /** Those with a client or a connection to the server. */
  static List<Pool> inUse(List<ConsoleTables.Row> rows) {
    return rows.stream()
        .filter(row -> !row.text("database").equals(AccessRule.CONSOLE))
        .filter(row -> row.number("cl_active") + of(row).demand() > 0)
        .map(Pool::of)
        .toList();
  }

  private static Pool of(ConsoleTables.Row row) {
    return new Pool(
        row.text("database"),
        row.text("user"),
        row.number("sv_active", "sv_active_cancel", "sv_being_canceled", "sv_tested", "sv_login"),
        row.number("sv_idle", "sv_used"),
        row.number("cl_waiting"),
        Duration.ofSeconds(row.number("maxwait")));
  }

  int connections() {
    return busy + idle;
  }

  /** With so many connections, no client would wait. */
  int demand() {
    return connections() + waiting;
  }
}
