package io.ec2cluster.postgres.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Defaults;
import com.google.common.reflect.Reflection;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;

class ConnectionProxyTest {
  /** What pgjdbc's prepared statements implement. */
  interface Target extends PreparedStatement, PGStatement {}

  private static final List<Method> METHODS =
      Stream.of(Target.class.getMethods())
          .filter(method -> !Modifier.isStatic(method.getModifiers()))
          .filter(method -> !method.getName().matches("getConnection|unwrap|isWrapperFor"))
          .toList();

  private final List<String> calls = new ArrayList<>();
  private boolean lost;
  private boolean losing;

  private final ClusterUrl url = ClusterUrl.parse("jdbc:ec2cluster:postgresql://primary/app", null);

  ConnectionProxyTest() throws SQLException {}

  private PreparedStatement statement() throws SQLException {
    Target target =
        Reflection.newProxy(
            Target.class,
            (self, method, arguments) -> {
              if (lost && method.getName().equals("isClosed")) {
                return true;
              }
              lost = losing;
              if (lost) {
                throw new SQLException("an I/O error", "08006");
              }
              if (calls.isEmpty()) {
                calls.add(describe(method, arguments));
              }
              return Defaults.defaultValue(method.getReturnType());
            });
    Session session = new Session(new Server("i-1", "10.0.0.1", 5432, 1), url);
    BaseConnection connection =
        Reflection.newProxy(
            BaseConnection.class,
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "unwrap" -> self;
                  case "prepareStatement" -> target;
                  case "isClosed" -> lost;
                  default -> true;
                });
    return ConnectionProxy.of(connection, session).prepareStatement("SELECT");
  }

  @Test
  void everyCallReachesTheSameMethodWithItsArguments() throws Exception {
    for (Method method : METHODS) {
      calls.clear();

      method.invoke(statement(), arguments(method));

      assertThat(calls).containsExactly(describe(method, arguments(method)));
    }
  }

  @Test
  void everyWayToExecuteSaysThatItsOutcomeIsUnknown() {
    losing = true;
    assertThat(METHODS)
        .filteredOn(method -> method.getName().startsWith("execute"))
        .hasSizeGreaterThan(15)
        .allSatisfy(method -> {
          lost = false;
          assertThatThrownBy(() -> method.invoke(statement(), arguments(method)))
              .cause()
              .hasFieldOrPropertyWithValue("SQLState", "08007");
        });
  }

  /** Numbers and texts differ by their place, so that a swap shows. */
  private static @Nullable Object[] arguments(Method method) {
    Class<?>[] types = method.getParameterTypes();
    return IntStream.range(0, types.length).mapToObj(at -> argument(types[at], at)).toArray();
  }

  private static @Nullable Object argument(Class<?> type, int place) {
    if (type == int.class) {
      return place;
    }
    return type == String.class ? "text " + place : Defaults.defaultValue(type);
  }

  private static String describe(Method method, @Nullable Object @Nullable [] arguments) {
    return method.getName()
        + List.of(method.getParameterTypes())
        + (arguments == null ? List.of() : Stream.of(arguments).map(String::valueOf).toList());
  }
}
