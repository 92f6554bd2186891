package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.math.LongMath;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.postgres.internal.server.EveryDatabase;
import io.ec2cluster.postgres.internal.server.Server;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;

/**
 * The server's table of locks, which all sessions share. A dump of a schema locks every table of
 * its database at once. The {@link SchemaTrial} dumps while clients need locks too, and {@code
 * pg_upgrade} dumps with the same settings.
 *
 * @param sessions the table has room for {@code perSession} locks for each of these (documentation,
 *     {@code max_locks_per_transaction})
 * @param held the locks that the clients hold now
 * @param tables the number of tables in {@code database}, which has the most
 */
record LockTable(long perSession, long sessions, long held, String database, long tables) {
  private static final String SIZE =
      """
      SELECT current_setting('max_locks_per_transaction'),
        current_setting('max_connections')::int + current_setting('max_prepared_transactions')::int,
        (SELECT count(*) FROM pg_locks WHERE NOT fastpath AND mode <> 'SIReadLock');
      """;

  private static final String TABLES =
      """
      SELECT count(*), to_json(current_database()) FROM pg_class
      WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND oid >= 16384;
      """;

  static LockTable of(Server server) throws InterruptedException {
    List<Long> size = server.sql().row(SIZE).orElseThrow().stream().map(Long::valueOf).toList();
    List<String> largest =
        server.sql(EveryDatabase.TIMEOUT).rows(EveryDatabase.script(server, TABLES)).stream()
            .max(Comparator.comparingLong(row -> Long.parseLong(row.getFirst())))
            .orElseThrow();
    return new LockTable(
        size.get(0), size.get(1), size.get(2), largest.get(1), Long.parseLong(largest.get(0)));
  }

  /** Refuses a dump that would leave the clients less than a quarter of the table. */
  void requireRoomForDump() {
    long needed = LongMath.divide((tables + held) * 4, sessions * 3, RoundingMode.CEILING);
    if (needed > perSession) {
      throw new RefusedException(
          "the upgrade locks all %d tables of the database %s at once, and the server has room for %d locks, which its clients need too. Nothing was changed. Set max_locks_per_transaction to %d in postgres.settings, and run 'ec2cluster restart --all' or 'ec2cluster config apply'"
              .formatted(
                  tables,
                  SafeText.printable(database),
                  perSession * sessions,
                  LongMath.ceilingPowerOfTwo(needed)));
    }
  }

  /** How many databases {@code pg_upgrade} may dump at once. */
  int jobs(int processors) {
    return Math.clamp(perSession * sessions / Math.max(1, tables), 1, processors);
  }
}
