package io.ec2cluster.postgres.internal.jdbc;

import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;
import org.slf4j.LoggerFactory;

/** One connection of pgjdbc, which any thread can abort from its login on. Thread-safe. */
final class Session {
  /** The state in which Postgres refuses logins while it starts or stops. */
  static final String CANNOT_CONNECT_NOW = "57P03";

  static final Executor NEW_THREAD = task -> spawn("login", task);

  private final Server server;
  private final ClusterUrl url;
  private final TrackedSockets sockets = new TrackedSockets();

  /** Weak, so that pgjdbc can still close a connection that the application has lost. */
  private volatile @Nullable WeakReference<Connection> connection;

  private volatile Optional<String> aborted = Optional.empty();

  /** Kept from the login, because the name of a terminated instance no longer resolves. */
  private volatile Optional<SocketAddress> address = Optional.empty();

  Session(Server server, ClusterUrl url) {
    this.server = server;
    this.url = url;
  }

  /** A new session with the same server and login. */
  Session another() {
    return new Session(server, url);
  }

  /** Runs a task on a new thread, which does not keep the application alive. */
  static Thread spawn(String name, Runnable task) {
    return DaemonThreads.start("jdbc-" + name, task::run);
  }

  Server server() {
    return server;
  }

  Optional<SocketAddress> address() {
    return address;
  }

  /** Begins the login. Whoever does not take its result has to {@link #abort} it. */
  Future<Connection> logIn(Executor executor) {
    FutureTask<Connection> login = new FutureTask<>(() -> sockets.track(this::open));
    try {
      executor.execute(login);
    } catch (RuntimeException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
    return login;
  }

  private Connection open() throws SQLException {
    address = Optional.of(new InetSocketAddress(server.host(), server.port()));
    Connection opened =
        Objects.requireNonNull(
            new org.postgresql.Driver().connect(url.urlOf(server), url.propertiesOf(server)));
    connection = new WeakReference<>(opened);
    if (aborted.isPresent() || isStandby(opened) == server.isPrimary()) {
      opened.close();
      throw new SQLException(
          aborted.orElse(server.isPrimary() ? "it runs as a replica" : "it runs as a primary"),
          CANNOT_CONNECT_NOW);
    }
    if (server.isPrimary() && !url.isForReplication()) {
      CancelledCommits.showWarnings(opened.unwrap(BaseConnection.class));
    }
    return opened;
  }

  /**
   * pgjdbc's own check takes a user with default_transaction_read_only for a replica
   * (ConnectionFactoryImpl.isPrimary). Postgres reports in_hot_standby from version 14 on.
   */
  private static boolean isStandby(Connection opened) throws SQLException {
    String reported = opened.unwrap(PGConnection.class).getParameterStatus("in_hot_standby");
    if (reported != null) {
      return reported.equals("on");
    }
    try (Statement statement = opened.createStatement()) {
      // A standby refuses a default of serializable. The application's session stays as it is.
      statement.execute(
          "BEGIN ISOLATION LEVEL READ COMMITTED; SELECT pg_catalog.pg_is_in_recovery(); COMMIT");
      statement.getMoreResults();
      ResultSet row = statement.getResultSet();
      return row.next() && row.getBoolean(1);
    }
  }

  /** Ends whatever waits for the server. Does not wait itself. */
  void abort(String reason) {
    aborted = aborted.or(() -> Optional.of(reason));
    sockets.close();
    Connection open = connection == null ? null : connection.get();
    try {
      if (open != null) {
        open.abort(task -> spawn("abort", task));
      }
    } catch (SQLException failed) {
      LoggerFactory.getLogger(Session.class)
          .warn("cannot abort a connection to {}", server, failed);
    }
  }

  /** Why it was aborted. */
  Optional<String> aborted() {
    return aborted;
  }

  boolean hasEnded() {
    WeakReference<Connection> made = connection;
    Connection open = made == null ? null : made.get();
    try {
      return aborted.isPresent() || (made != null && (open == null || open.isClosed()));
    } catch (SQLException closed) {
      return true;
    }
  }
}
