package io.ec2cluster.postgres.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.copy.CopyDual;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.copy.CopyOperation;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.QueryExecutor;

/**
 * Passes the calls of a connection on to pgjdbc, through {@link LostConnectionErrors} and {@link
 * CancelledCommits}. Result sets are pgjdbc's own, so that reading rows costs nothing more.
 */
final class ConnectionProxy {
  private final BaseConnection connection;
  private final LostConnectionErrors outcomes;
  private final Connection proxy;

  private ConnectionProxy(BaseConnection connection, Session session) {
    this.connection = connection;
    this.outcomes = new LostConnectionErrors(connection, session);
    this.proxy =
        (Connection) wrap(new Calls(connection, null), Connection.class, BaseConnection.class);
  }

  static Connection of(Connection connection, Session session) throws SQLException {
    return new ConnectionProxy(connection.unwrap(BaseConnection.class), session).proxy;
  }

  private static Object wrap(InvocationHandler calls, Class<?>... types) {
    return Proxy.newProxyInstance(ConnectionProxy.class.getClassLoader(), types, calls);
  }

  /** The calls of the connection, of its metadata, or of a statement. */
  private final class Calls implements InvocationHandler {
    private final Object target;
    private final @Nullable String prepared;

    Calls(Object target, @Nullable String prepared) {
      this.target = target;
      this.prepared = prepared;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A proxy has no other equality than its identity.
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
        outcomes.onClose();
      }
      String sql = first instanceof String text ? text : prepared;
      LostConnectionErrors.Call<@Nullable Object> call = () -> forward(target, method, arguments);
      Object result =
          switch (name) {
            case "createStatement", "prepareStatement", "prepareCall" -> outcomes.other(true, call);
            case "getCopyAPI" -> new CopyManager((BaseConnection) proxy);
            case "getQueryExecutor" -> watchingCopies();
            case "commit" -> commit(call);
            case "setAutoCommit" ->
                Boolean.TRUE.equals(first) ? commit(call) : outcomes.other(true, call);
            default -> name.startsWith("exec") ? execute(sql, call) : outcomes.other(false, call);
          };
      return result == null ? null : own(result, method.getReturnType(), sql);
    }

    private @Nullable Object commit(LostConnectionErrors.Call<@Nullable Object> call)
        throws SQLException {
      return outcomes.<@Nullable Object>commitIfOpen(
          () -> CancelledCommits.<@Nullable Object>commit(connection, call));
    }

    private @Nullable Object execute(
        @Nullable String sql, LostConnectionErrors.Call<@Nullable Object> call)
        throws SQLException {
      return outcomes.<@Nullable Object>execute(
          sql,
          () -> {
            Object result =
                target instanceof Statement statement
                    ? CancelledCommits.<@Nullable Object>execute(statement, call)
                    : call.run();
            if (CancelledCommits.mayHideWarnings(sql)) {
              CancelledCommits.showWarnings(connection);
            }
            return result;
          });
    }
  }

  /** Every {@link CopyManager} begins its copies through the connection's executor. */
  private Object watchingCopies() {
    QueryExecutor executor = connection.getQueryExecutor();
    return wrap(
        (_, method, arguments) -> {
          if (!method.getName().equals("startCopy")) {
            return forward(executor, method, arguments);
          }
          SQLWarning last = CancelledCommits.lastWarning(connection);
          return forward(executor, method, arguments) instanceof CopyOperation copy
              ? watching(copy, last)
              : null;
        },
        QueryExecutor.class);
  }

  /** With auto-commit, the call that ends a copy commits it. Its warnings go to the connection. */
  private Object watching(CopyOperation copy, @Nullable SQLWarning last) {
    return wrap(
        (_, method, arguments) -> {
          Object result = forward(copy, method, arguments);
          if (method.getName().equals("endCopy")
              || (method.getName().equals("readFromCopy") && !copy.isActive())) {
            CancelledCommits.requireNoneAfter(last, connection);
          }
          return result;
        },
        Stream.of(CopyDual.class, CopyIn.class, CopyOut.class)
            .filter(type -> type.isInstance(copy))
            .toArray(Class<?>[]::new));
  }

  private static @Nullable Object forward(
      Object target, Method method, Object @Nullable [] arguments) throws SQLException {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      Throwable cause = thrown.getTargetException();
      if (cause instanceof SQLException failed) {
        throw failed;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      throw cause instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(cause);
    } catch (IllegalAccessException unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  /** Gives the application ours in place of pgjdbc's connection, statements and metadata. */
  private Object own(Object result, Class<?> type, @Nullable String sql) {
    if (Statement.class.isAssignableFrom(type)) {
      return wrap(new Calls(result, sql), type, PGStatement.class);
    }
    if (type == DatabaseMetaData.class) {
      return wrap(new Calls(result, null), type);
    }
    return type == Connection.class ? proxy : result;
  }
}
