package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.DbInstance.Endpoint;
import io.ec2cluster.rds.internal.settings.DrainSettings.Account;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;
import java.util.Set;
import org.postgresql.Driver;
import org.postgresql.PGProperty;

/**
 * Counts the clients of a PostgreSQL server by SQL. It leaves out replication, the server's own
 * processes, RDS's {@code rdsadmin} and the connections that count.
 *
 * @param account the account that asks
 * @param time pauses between attempts
 */
public record SqlConnectionCounter(Account account, Time time) {
  private static final String APPLICATION = "ec2cluster-drain";

  /** The database that every instance has. */
  private static final String DATABASE = "postgres";

  /**
   * A role that may not read all statistics sees an empty backend_type in the rows of others
   * (PostgreSQL manual, "The Cumulative Statistics System"), and so would count nobody. The first
   * column shows whether it may. The third is the time since any client was last in a statement or
   * transaction, in milliseconds.
   */
  private static final String QUESTION =
      """
      SELECT pg_has_role(current_user, 'pg_read_all_stats', 'USAGE'),
             count(*),
             min(CASE WHEN state = 'idle' THEN extract(epoch FROM now() - state_change) * 1000
                      ELSE 0 END)::bigint
        FROM pg_stat_activity
       WHERE backend_type = 'client backend' AND usename IS DISTINCT FROM 'rdsadmin'
         AND NOT (usename = current_user AND application_name = '%s')
      """
          .formatted(APPLICATION);

  /**
   * Wins over the defaults of parameter group, database and role: a replica refuses serializable
   * transactions, and a user's view must not stand in for pg_stat_activity.
   */
  private static final String OPTIONS =
      "-c role=none -c search_path=pg_catalog,pg_temp -c local_preload_libraries="
          + " -c default_transaction_isolation=read\\ committed -c statement_timeout=0 -c lock_timeout=0";

  private static final String OTHER_WAY = "without drain.connections CloudWatch counts";
  private static final int ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  private static final String TIMEOUT_SECONDS = "10";

  /**
   * Classes of SQL states that another attempt does not change: authorization, missing database,
   * missing right.
   */
  private static final Set<String> LASTING = Set.of("28", "3D", "42");

  /**
   * Counts the clients.
   *
   * @throws EnvironmentException if the number cannot be found out; it is never guessed
   */
  public ConnectionCount count(DbInstance instance) throws InterruptedException {
    Endpoint endpoint = instance.endpoint().orElseThrow();
    for (int attempt = 1; ; attempt++) {
      try {
        return clients(endpoint, instance);
      } catch (SQLException failure) {
        if (attempt >= ATTEMPTS || isLasting(failure)) {
          throw unreachable(instance, endpoint, failure);
        }
      }
      time.sleep(RETRY_DELAY);
    }
  }

  private ConnectionCount clients(Endpoint endpoint, DbInstance instance) throws SQLException {
    try (Connection connection = connect(endpoint);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(QUESTION)) {
      if (!row.next()) {
        throw new SQLException("no row");
      }
      if (!row.getBoolean(1)) {
        throw new EnvironmentException(
            "'%s' may not see who is connected to %s. Allow it on the master: GRANT pg_monitor TO %s; %s"
                .formatted(account.user(), instance.id(), account.user(), OTHER_WAY));
      }
      return new ConnectionCount(row.getLong(2), time.now(), Duration.ofMillis(row.getLong(3)));
    }
  }

  private Connection connect(Endpoint endpoint) throws SQLException {
    Properties properties = new Properties();
    PGProperty.PG_HOST.set(properties, endpoint.host());
    PGProperty.PG_PORT.set(properties, endpoint.port());
    PGProperty.PG_DBNAME.set(properties, DATABASE);
    PGProperty.USER.set(properties, account.user());
    PGProperty.PASSWORD.set(properties, account.password().reveal());
    PGProperty.CONNECT_TIMEOUT.set(properties, TIMEOUT_SECONDS);
    PGProperty.LOGIN_TIMEOUT.set(properties, TIMEOUT_SECONDS);
    PGProperty.SOCKET_TIMEOUT.set(properties, TIMEOUT_SECONDS);
    PGProperty.APPLICATION_NAME.set(properties, APPLICATION);
    PGProperty.OPTIONS.set(properties, OPTIONS);
    PGProperty.ASSUME_MIN_SERVER_VERSION.set(properties, "10");
    Connection connection = new Driver().connect("jdbc:postgresql://", properties);
    if (connection == null) {
      throw new SQLException("the driver did not take its own URL");
    }
    return connection;
  }

  private static boolean isLasting(SQLException failure) {
    String state = failure.getSQLState();
    return state != null && state.length() > 2 && LASTING.contains(state.substring(0, 2));
  }

  private EnvironmentException unreachable(
      DbInstance instance, Endpoint endpoint, SQLException failure) {
    return new EnvironmentException(
        "cannot count the connections of %s as '%s' at %s:%d: %s. Check the account of drain.connections, and that this machine may connect there (security group); %s"
            .formatted(
                instance.id(),
                account.user(),
                endpoint.host(),
                endpoint.port(),
                failure.getMessage(),
                OTHER_WAY),
        failure);
  }
}
