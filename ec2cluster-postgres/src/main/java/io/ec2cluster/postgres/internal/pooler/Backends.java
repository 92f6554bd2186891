package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.spi.Member;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The primary's backends, which tell PgBouncer's connections to it from those to a former primary.
 *
 * @param started when the primary's server was started
 */
record Backends(Member primary, Instant started, Set<String> pids) {
  /** Every user sees the pids (PostgreSQL's documentation, "Viewing Statistics"). */
  private static final String QUESTION =
      """
      SELECT pg_is_in_recovery(), floor(extract(epoch FROM pg_postmaster_start_time()))::bigint,
        string_agg(pid::text, ',')
      FROM pg_stat_activity
      """;

  static Backends read(Member primary, ServerConnection connection) throws SQLException {
    List<String> row = connection.tryRow(QUESTION);
    if (row.get(0).equals("t")) {
      throw new SQLException("it runs as a replica");
    }
    return new Backends(
        primary,
        Instant.ofEpochSecond(Long.parseLong(row.get(1))),
        Set.copyOf(Splitter.on(',').splitToList(row.get(2))));
  }

  /**
   * Whether a connection goes to another server, or to the primary's machine before its reboot.
   * Another address alone is no proof, because it may be a socket or a load balancer. Nor is a
   * missing backend, which may have just ended.
   */
  boolean isStale(PooledConnection connection) {
    return !pids.contains(connection.pid())
        && (!connection.goesTo(primary) || connection.wasOpenedBefore(started));
  }
}
