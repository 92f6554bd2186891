package io.ec2cluster.postgres.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;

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

  private static Object wrap(Calls calls, Class<?>... types) {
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
      LostConnectionErrors.Call<@Nullable Object> call = () -> forward(method, arguments);
      Object result =
          switch (name) {
            case "createStatement", "prepareStatement", "prepareCall" -> outcomes.other(true, call);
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
          () ->
              target instanceof Statement statement
                  ? CancelledCommits.<@Nullable Object>execute(statement, call)
                  : call.run());
    }

    private @Nullable Object forward(Method method, Object @Nullable [] arguments)
        throws SQLException {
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
