package io.ec2cluster.postgres.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/**
 * Makes an error of a commit whose wait for a replica was cancelled. Postgres reports success and
 * adds a warning, although a takeover can lose that commit.
 */
final class CancelledCommits {
  /**
   * The function of the server's source that warns. The warning's SQL state is the general one, and
   * its text depends on the server's language.
   */
  private static final String ROUTINE = "SyncRepWaitForLSN";

  private static final Pattern HIDES_WARNINGS =
      Pattern.compile("(?i)client_min_messages|(reset|discard)\\s+all");

  private CancelledCommits() {}

  /** Makes a call that may commit. A statement has only the warnings of its last execution. */
  static <T extends @Nullable Object> T execute(
      Statement statement, LostConnectionErrors.Call<T> call) throws SQLException {
    T result;
    try {
      result = call.run();
    } catch (SQLException failed) {
      // An earlier part of a batch or a script may have committed.
      if (!statement.isClosed()) {
        requireNoneFrom(statement.getWarnings(), failed);
      }
      throw failed;
    }
    requireNoneFrom(statement.getWarnings(), null);
    return result;
  }

  /** Makes a call that may commit. A connection keeps its warnings, so only new ones count. */
  static <T extends @Nullable Object> T commit(
      Connection connection, LostConnectionErrors.Call<T> call) throws SQLException {
    SQLWarning last = lastWarning(connection);
    T result = call.run();
    requireNoneAfter(last, connection);
    return result;
  }

  static @Nullable SQLWarning lastWarning(Connection connection) throws SQLException {
    SQLWarning last = connection.getWarnings();
    while (last != null && last.getNextWarning() != null) {
      last = last.getNextWarning();
    }
    return last;
  }

  /** Checks the warnings that a connection has got since {@link #lastWarning}. */
  static void requireNoneAfter(@Nullable SQLWarning last, Connection connection)
      throws SQLException {
    SQLWarning first = connection.getWarnings();
    requireNoneFrom(last == null ? first : last.getNextWarning(), null);
  }

  /** Whether some SQL may have stopped the server from sending warnings. */
  static boolean mayHideWarnings(@Nullable String sql) {
    return sql != null && HIDES_WARNINGS.matcher(sql).find();
  }

  /** Has the server send warnings. Neither statement begins a transaction or takes a snapshot. */
  static void showWarnings(BaseConnection connection) throws SQLException {
    try (ResultSet level = connection.execSQLQuery("SHOW client_min_messages")) {
      if (level.next() && "error".equals(level.getString(1))) {
        connection.execSQLUpdate("SET client_min_messages = warning");
      }
    }
  }

  private static void requireNoneFrom(@Nullable SQLWarning first, @Nullable SQLException later)
      throws SQLException {
    for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
      ServerErrorMessage message =
          warning instanceof PSQLWarning own ? own.getServerErrorMessage() : null;
      if (message != null && ROUTINE.equals(message.getRoutine())) {
        throw new SQLNonTransientConnectionException(
            "the commit's wait for a replica has ended early (%s). Its outcome is unknown, because a takeover can lose it: check whether it was committed before you repeat it"
                .formatted(message.getMessage()),
            LostConnectionErrors.OUTCOME_UNKNOWN,
            later == null ? warning : later);
      }
    }
  }
}
