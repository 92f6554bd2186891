package io.ec2cluster.postgres.internal.jdbc;

import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/**
 * Makes the calls of one connection. If it is lost, the error says whether something may have been
 * committed. Thread-safe.
 */
final class LostConnectionErrors {
  /** transaction_resolution_unknown. Pools drop a connection after any state of class 08. */
  static final String OUTCOME_UNKNOWN = "08007";

  /** connection_does_not_exist. */
  private static final String NOT_COMMITTED = "08003";

  /** connection_failure. */
  private static final String NO_TRANSACTION = "08006";

  /** What can end a transaction block. A match in a string or a CASE errs on the safe side. */
  private static final Pattern COMMITS = Pattern.compile("(?i)\\b(commit|end|prepare)\\b");

  private final BaseConnection connection;
  private final Session session;
  private volatile boolean closedOnPurpose;

  /** Lasts, because frameworks report the failure of their rollback in place of the first one. */
  private volatile String verdict = NO_TRANSACTION;

  /** A call of pgjdbc. */
  @FunctionalInterface
  interface Call<T extends @Nullable Object> {
    T run() throws SQLException;
  }

  LostConnectionErrors(BaseConnection connection, Session session) {
    this.connection = connection;
    this.session = session;
  }

  /** From now on the errors are pgjdbc's own. */
  void onClose() {
    closedOnPurpose = true;
  }

  /**
   * A call that sends SQL.
   *
   * @param sql null if it can be any, as in the batch of a plain statement
   */
  <T extends @Nullable Object> T execute(@Nullable String sql, Call<T> call) throws SQLException {
    boolean sends = isOpen();
    boolean autoCommit = sends && isAutoCommit();
    try {
      return call.run();
    } catch (SQLException failed) {
      throw explain(
          failed, true, sends && (autoCommit || sql == null || COMMITS.matcher(sql).find()));
    }
  }

  /** A call that commits an open transaction, and is also a pool's clean-up after one. */
  <T extends @Nullable Object> T commitIfOpen(Call<T> call) throws SQLException {
    boolean sends = isOpen() && isInTransaction();
    try {
      return call.run();
    } catch (SQLException failed) {
      throw explain(failed, false, sends);
    }
  }

  /**
   * A call that commits nothing.
   *
   * @param begins whether it begins new work. Other calls may follow a commit, and must not lead
   *     the application to repeat that
   */
  <T extends @Nullable Object> T other(boolean begins, Call<T> call) throws SQLException {
    try {
      return call.run();
    } catch (SQLException failed) {
      throw explain(failed, begins, false);
    }
  }

  private SQLException explain(SQLException failed, boolean isWork, boolean mayHaveCommitted)
      throws SQLException {
    String state = String.valueOf(failed.getSQLState());
    // A foreign server's errors have these states too, but leave this connection open.
    boolean lost =
        (state.startsWith("08") || ServerSelection.SERVER_DOWN.contains(state))
            && (session.aborted().isPresent() || connection.isClosed());
    if (lost && session.aborted().isEmpty() && isRefusalOfPgjdbc(failed)) {
      onClose();
    }
    if (!lost || closedOnPurpose || failed instanceof SQLClientInfoException) {
      return failed;
    }
    if (mayHaveCommitted) {
      verdict = OUTCOME_UNKNOWN;
    } else if (verdict.equals(NO_TRANSACTION) && (isWork || isInTransaction())) {
      verdict = NOT_COMMITTED;
    }
    String found = verdict;
    return new SQLNonTransientConnectionException(
        "the connection to %s is lost (%s). %s"
            .formatted(
                session.server(), session.aborted().orElse(failed.getMessage()), advice(found)),
        found,
        failed);
  }

  /**
   * pgjdbc closes the connection after a SET of an encoding or a date style that it cannot read
   * (QueryExecutorImpl.receiveParameterStatus). Neither the network nor the server has failed.
   */
  private static boolean isRefusalOfPgjdbc(SQLException failed) {
    return failed instanceof PSQLException own
        && PSQLState.CONNECTION_FAILURE.getState().equals(own.getSQLState())
        && own.getCause() == null
        && own.getServerErrorMessage() == null;
  }

  private static String advice(String state) {
    return switch (state) {
      case OUTCOME_UNKNOWN ->
          "The outcome of its last transaction is unknown: check whether it was committed before you repeat it";
      case NOT_COMMITTED ->
          "This call has committed nothing, and an open transaction is rolled back: get a new connection";
      default ->
          "No transaction was open, so do not repeat one that was committed: get a new connection";
    };
  }

  /** Closes an aborted connection first, so that a call which was not counted as sent is not. */
  private boolean isOpen() throws SQLException {
    if (session.aborted().isPresent()) {
      connection.abort(Runnable::run);
    }
    return !connection.isClosed();
  }

  private boolean isInTransaction() {
    return connection.getTransactionState() != TransactionState.IDLE;
  }

  private boolean isAutoCommit() {
    try {
      return connection.getAutoCommit();
    } catch (SQLException closedMeanwhile) {
      return false;
    }
  }
}
