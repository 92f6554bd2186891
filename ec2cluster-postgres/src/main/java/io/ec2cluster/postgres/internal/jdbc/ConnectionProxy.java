package io.ec2cluster.postgres.internal.jdbc;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * Passes the calls of a connection and its statements on to pgjdbc. If the connection is lost, the
 * error says whether something may have been committed. Result sets are pgjdbc's own, so that
 * reading rows costs nothing more.
 */
final class ConnectionProxy {
  /** transaction_resolution_unknown. Pools drop a connection after any state of class 08. */
  private static final String OUTCOME_UNKNOWN = "08007";

  /** connection_does_not_exist. */
  private static final String NOT_COMMITTED = "08003";

  /** connection_failure. */
  private static final String NO_TRANSACTION = "08006";

  /** What can end a transaction block. A match in a string or a CASE errs on the safe side. */
  private static final Pattern COMMITS = Pattern.compile("(?i)\\b(commit|end|prepare)\\b");

  /**
   * Of the proxy classes, by JDBC's interface. A look-up for each statement would cost too much.
   */
  private static final Map<Class<?>, Constructor<?>> CONSTRUCTORS = new ConcurrentHashMap<>();

  private final BaseConnection connection;
  private final Session session;
  private final Connection proxy;
  private volatile boolean closedByUser;

  /** Lasts, because frameworks report the failure of their rollback in place of the first one. */
  private volatile String verdict = NO_TRANSACTION;

  private ConnectionProxy(BaseConnection connection, Session session) {
    this.connection = connection;
    this.session = session;
    this.proxy = (Connection) wrap(new Calls(connection, null), Connection.class);
  }

  static Connection of(Connection connection, Session session) throws SQLException {
    return new ConnectionProxy(connection.unwrap(BaseConnection.class), session).proxy;
  }

  private static Object wrap(Calls calls, Class<?> type) {
    try {
      Constructor<?> known = CONSTRUCTORS.get(type);
      if (known != null) {
        return known.newInstance(calls);
      }
      Object first =
          Proxy.newProxyInstance(ConnectionProxy.class.getClassLoader(), interfaces(type), calls);
      CONSTRUCTORS.put(type, first.getClass().getConstructor(InvocationHandler.class));
      return first;
    } catch (ReflectiveOperationException unexpected) {
      // A proxy of public, exported interfaces has such a constructor (Javadoc of Proxy).
      throw new IllegalStateException(unexpected);
    }
  }

  /** Applications cast to pgjdbc's interfaces as well as unwrap them. */
  private static Class<?>[] interfaces(Class<?> type) {
    if (type == DatabaseMetaData.class) {
      return new Class<?>[] {type};
    }
    return new Class<?>[] {
      type, type == Connection.class ? BaseConnection.class : PGStatement.class
    };
  }

  /**
   * The error for the application.
   *
   * @param works whether the call belongs to a transaction. Others may follow a commit, such as a
   *     pool's clean-up, and must not lead the application to repeat what it has committed
   */
  private SQLException explain(SQLException failed, boolean works, boolean mayHaveCommitted)
      throws SQLException {
    String state = String.valueOf(failed.getSQLState());
    // A foreign server's errors have these states too, but leave this connection open.
    boolean lost =
        (state.startsWith("08") || ConnectionRequest.SERVER_DOWN.contains(state))
            && (session.aborted().isPresent() || connection.isClosed());
    if (!lost || closedByUser || failed instanceof SQLClientInfoException) {
      return failed;
    }
    if (mayHaveCommitted) {
      verdict = OUTCOME_UNKNOWN;
    } else if (verdict.equals(NO_TRANSACTION)
        && (works || connection.getTransactionState() != TransactionState.IDLE)) {
      verdict = NOT_COMMITTED;
    }
    String found = verdict;
    return new SQLNonTransientConnectionException(
        "the connection to %s is lost (%s). %s"
            .formatted(
                session.server(),
                session.aborted().orElse(failed.getMessage()),
                switch (found) {
                  case OUTCOME_UNKNOWN ->
                      "The outcome of its last transaction is unknown: check whether it was committed before you repeat it";
                  case NOT_COMMITTED ->
                      "This call has committed nothing, and an open transaction is rolled back: get a new connection";
                  default ->
                      "No transaction was open, so do not repeat one that was committed: get a new connection";
                }),
        found,
        failed);
  }

  /** The calls of the connection, of its metadata, or of one statement. */
  private final class Calls implements InvocationHandler {
    private final Object target;
    private final @Nullable String prepared;

    Calls(Object target, @Nullable String prepared) {
      this.target = target;
      this.prepared = prepared;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments)
        throws Throwable {
      String name = method.getName();
      Object first = arguments == null ? null : arguments[0];
      if (name.equals("equals")) {
        return self == first;
      }
      if (name.equals("unwrap") && first instanceof Class<?> type && type.isInstance(self)) {
        return self;
      }
      if (target == connection && (name.equals("close") || name.equals("abort"))) {
        closedByUser = true;
      }
      boolean executes = name.startsWith("exec");
      boolean commits = name.equals("commit") || name.equals("setAutoCommit");
      boolean sends = (executes || commits) && isOpen();
      boolean autoCommit = sends && isAutoCommit();
      String sql = first instanceof String text ? text : prepared;
      try {
        return own(method.invoke(target, arguments), method.getReturnType(), sql);
      } catch (InvocationTargetException thrown) {
        if (thrown.getCause() instanceof SQLException failed) {
          // The batch of a plain statement can hold any SQL.
          throw explain(
              failed,
              executes || beginsOrCommits(name, first),
              sends && (commits || autoCommit || sql == null || COMMITS.matcher(sql).find()));
        }
        throw thrown.getTargetException();
      }
    }

    /** Gives the application proxies in place of pgjdbc's connection, statements and metadata. */
    private @Nullable Object own(@Nullable Object result, Class<?> type, @Nullable String sql) {
      if (type == Connection.class) {
        return proxy;
      }
      return result != null && isWrapped(type) ? wrap(new Calls(result, sql), type) : result;
    }
  }

  private static boolean isWrapped(Class<?> type) {
    return type == PreparedStatement.class
        || type == Statement.class
        || type == CallableStatement.class
        || type == DatabaseMetaData.class;
  }

  private static boolean beginsOrCommits(String method, @Nullable Object first) {
    return switch (method) {
      case "createStatement", "prepareStatement", "prepareCall", "commit" -> true;
      case "setAutoCommit" -> Boolean.FALSE.equals(first);
      default -> false;
    };
  }

  /** Closes an aborted connection first, so that a call which was not counted as sent is not. */
  private boolean isOpen() throws SQLException {
    if (session.aborted().isPresent()) {
      connection.abort(Runnable::run);
    }
    return !connection.isClosed();
  }

  private boolean isAutoCommit() {
    try {
      return connection.getAutoCommit();
    } catch (SQLException closedMeanwhile) {
      return false;
    }
  }
}
