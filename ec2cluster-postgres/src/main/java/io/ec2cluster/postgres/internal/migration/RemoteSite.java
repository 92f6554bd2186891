package io.ec2cluster.postgres.internal.migration;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.SessionOptions;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.spi.Command;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;

/**
 * The source, asked over the network. It keeps one session for each database, which outlasts a
 * fence that refuses new ones. Every wait can be interrupted.
 */
final class RemoteSite implements Site, AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final Endpoint endpoint;
  private final Optional<String> system;
  private final String application;
  private final Map<String, Connection> sessions = new ConcurrentHashMap<>();

  /**
   * Connects on first use.
   *
   * @param system the identity that the server must have. After a switch its name may well lead to
   *     the new cluster, which must not be fenced in its place
   */
  RemoteSite(Endpoint endpoint, Optional<String> system, String application) {
    this.endpoint = endpoint;
    this.system = system;
    this.application = application;
  }

  @Override
  public String name() {
    return "the source";
  }

  Endpoint endpoint() {
    return endpoint;
  }

  String application() {
    return application;
  }

  /** The same server with sessions of its own, for another thread. */
  RemoteSite another() {
    return new RemoteSite(endpoint, system, application);
  }

  boolean hasSession(String database) {
    return sessions.containsKey(database);
  }

  @Override
  public List<List<String>> rows(String database, String query, Duration timeout)
      throws InterruptedException {
    Connection session = session(database);
    try {
      return Background.start(() -> read(session, query)).await(timeout);
    } catch (SQLException failure) {
      if (isLost(session)) {
        sessions.remove(database, session);
      }
      throw failed(database, failure);
    } catch (InterruptedException | DeadlineException abandoned) {
      sessions.remove(database, session);
      Background.start(() -> cancel(session));
      throw abandoned;
    }
  }

  /** The statements of one message are one transaction, which an error also ends. */
  @Override
  public List<List<String>> rowsOf(String database, List<Read> reads) throws InterruptedException {
    List<List<String>> rows = new ArrayList<>();
    for (Read read : reads) {
      rows.addAll(rows(database, read.setUp() + read.query() + "; BEGIN; ROLLBACK", LONG));
    }
    return rows;
  }

  @Override
  public void execute(String database, String statements, Duration timeout)
      throws InterruptedException {
    rows(database, statements, timeout);
  }

  /** A server logs a whole message before it runs any of it, so these are two. */
  @Override
  public void executeUnrecorded(String database, String statements) throws InterruptedException {
    execute(database, LocalSql.UNRECORDED);
    execute(database, statements);
  }

  private Connection session(String database) throws InterruptedException {
    Connection known = sessions.get(database);
    if (known != null) {
      return known;
    }
    try {
      Connection session = Background.start(() -> open(database)).await(SHORT);
      sessions.put(database, session);
      return session;
    } catch (SQLException failure) {
      throw failed(database, failure);
    }
  }

  private Connection open(String database) throws SQLException {
    Connection session = ServerConnection.connect(properties(database));
    try {
      read(session, Site.session(session.getMetaData().getDatabaseMajorVersion()));
      if (Objects.equals(
          session.unwrap(PGConnection.class).getParameterStatus("is_superuser"), "on")) {
        read(session, WITHOUT_TRIGGERS);
      }
      String found =
          read(session, "SELECT system_identifier FROM pg_control_system()").get(0).get(0);
      if (!system.orElse(found).equals(found)) {
        throw new SQLException(
            "another server answers there, with the system identifier %s instead of %s. Let that address lead to the source"
                .formatted(found, system.orElseThrow()));
      }
      return session;
    } catch (SQLException failure) {
      session.close();
      throw failure;
    }
  }

  /** The environment in which pg_dump logs in. A pooler refuses the options, so they are tried. */
  Map<String, String> dumpEnvironment(String database) throws InterruptedException {
    SessionOptions options =
        (isSuperuser() ? SessionOptions.ofSuperuser(version()) : SessionOptions.of(version()))
            .forDumps();
    Properties properties = properties(database);
    PGProperty.OPTIONS.set(properties, options.parameter());
    try {
      Background.start(() -> ServerConnection.connect(properties)).await(SHORT).close();
      return options.environment();
    } catch (SQLException failure) {
      // A protocol violation, or an unsupported feature. pg_dump reports any other failure itself.
      return List.of("08P01", "0A000").contains(String.valueOf(failure.getSQLState()))
          ? SessionOptions.noEnvironment()
          : options.environment();
    }
  }

  /** The rows that psql gets in a session with nothing but the server's and the user's settings. */
  List<List<String>> rowsWithoutOptions(ServerPrograms programs, String query)
      throws InterruptedException {
    Command psql =
        programs
            .command(
                "psql",
                List.of(
                    "-XwqAt", "-F", "\t", "-v", "ON_ERROR_STOP=1", "-d", endpoint.url(MAINTENANCE)))
            .withEnvironment(SessionOptions.noEnvironment())
            .withEnvironment(
                Map.of(
                    "PGAPPNAME",
                    application,
                    "PGCLIENTENCODING",
                    "UTF8",
                    "PGPASSWORD",
                    endpoint.password().map(Secret::reveal).orElse("")))
            .withInput(query)
            .within(SHORT);
    return programs
        .require(psql, "asking the source at " + endpoint)
        .output()
        .lines()
        .map(Splitter.on('\t')::splitToList)
        .toList();
  }

  private Properties properties(String database) {
    Properties properties =
        ServerConnection.properties(
            new ReplicationConnection.Address(
                endpoint.host(),
                endpoint.port(),
                endpoint.user(),
                endpoint.password(),
                Optional.empty()),
            CONNECT_TIMEOUT,
            database);
    properties.putAll(endpoint.tls());
    // Without options, pg_settings.reset_val shows what a subscription's session would get,
    // and a pooler lets us in.
    properties.remove(PGProperty.OPTIONS.getName());
    PGProperty.SOCKET_TIMEOUT.set(properties, 0);
    PGProperty.TCP_KEEP_ALIVE.set(properties, true);
    PGProperty.APPLICATION_NAME.set(properties, application);
    return properties;
  }

  private static List<List<String>> read(Connection session, String sql) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = session.createStatement()) {
      statement.setEscapeProcessing(false);
      boolean hasRows = statement.execute(sql);
      while (!hasRows && statement.getUpdateCount() >= 0) {
        hasRows = statement.getMoreResults();
      }
      if (hasRows) {
        ResultSet result = statement.getResultSet();
        while (result.next()) {
          List<String> row = new ArrayList<>();
          for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
            row.add(Strings.nullToEmpty(result.getString(column)));
          }
          rows.add(row);
        }
      }
    }
    return rows;
  }

  private static boolean isLost(Connection session) {
    try {
      return session.isClosed();
    } catch (SQLException unknown) {
      return true;
    }
  }

  /** A server does not notice a closed socket while it works on a statement. */
  private static Connection cancel(Connection session) throws SQLException {
    try {
      session.unwrap(PGConnection.class).cancelQuery();
    } finally {
      session.abort(Runnable::run);
    }
    return session;
  }

  /** Whether the source has refused a statement with this SQL state. */
  static boolean hasState(EnvironmentException failure, String state) {
    return failure.getCause() instanceof SQLException cause && state.equals(cause.getSQLState());
  }

  private EnvironmentException failed(String database, SQLException failure) {
    return new EnvironmentException(
        "the source at %s, asked as '%s' in the database '%s': %s"
            .formatted(
                endpoint,
                endpoint.user(),
                database,
                CharMatcher.is('.').trimTrailingFrom(String.valueOf(failure.getMessage()))),
        failure);
  }

  /** Ends the sessions and their transactions. The next call opens a new one. */
  @Override
  public void close() {
    for (String database : List.copyOf(sessions.keySet())) {
      try {
        Connection session = sessions.remove(database);
        if (session != null) {
          session.close();
        }
      } catch (SQLException lost) {
        // The server ends a session whose socket is gone.
      }
    }
  }
}
