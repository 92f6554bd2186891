package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import io.ec2cluster.spi.Member;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A connection from PgBouncer to a server that is in use. After RELOAD, PgBouncer closes such a
 * connection only when it is released, which never happens if the server is silent (PgBouncer's
 * documentation, "Usage", RELOAD and SHOW SERVERS).
 *
 * @param opened when it was opened, in PgBouncer's time zone
 * @param outdated whether the database's entry has changed since it was opened
 * @param pid the process id of the server's backend
 */
record PooledConnection(
    String database, String address, String port, String opened, boolean outdated, String pid) {
  private static final Set<String> IN_USE =
      Set.of("active", "tested", "active_cancel", "being_canceled");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss [X][z]", Locale.ENGLISH);

  // The columns of SHOW SERVERS, counted from "state".
  private static final int ADDRESS = 1;
  private static final int PORT = 2;
  private static final int CONNECT_TIME = 5;
  private static final int CLOSE_NEEDED = 9;
  private static final int REMOTE_PID = 12;

  /** Reads the rows of SHOW SERVERS. */
  static List<PooledConnection> inUse(String rows) {
    List<PooledConnection> all = new ArrayList<>();
    for (String line : rows.lines().toList()) {
      List<String> row = Splitter.on('|').splitToList(line);
      // Newer versions have the column "replication" before "state".
      for (int state = 3; state <= 4 && state + REMOTE_PID < row.size(); state++) {
        if (IN_USE.contains(row.get(state))) {
          all.add(
              new PooledConnection(
                  row.get(2),
                  row.get(state + ADDRESS),
                  row.get(state + PORT),
                  row.get(state + CONNECT_TIME),
                  row.get(state + CLOSE_NEEDED).equals("1"),
                  row.get(state + REMOTE_PID)));
        }
      }
    }
    return all;
  }

  /** False if the time cannot be read. */
  boolean wasOpenedBefore(Instant moment) {
    return time(opened).filter(time -> time.isBefore(moment)).isPresent();
  }

  /** A time as the console shows it. */
  static Optional<Instant> time(String shown) {
    try {
      return Optional.of(TIME.parse(shown, Instant::from));
    } catch (DateTimeParseException unknownZone) {
      return Optional.empty();
    }
  }

  boolean goesTo(Member server) {
    return address.equals(server.host()) && port.equals(String.valueOf(server.port()));
  }
}
