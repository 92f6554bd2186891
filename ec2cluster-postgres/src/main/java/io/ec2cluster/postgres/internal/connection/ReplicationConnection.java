package io.ec2cluster.postgres.internal.connection;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;

/**
 * A connection in physical replication mode, which a replica needs anyway. It reads the identity,
 * timeline and position of a server and manages slots (documentation, "Streaming Replication
 * Protocol"). Not thread-safe.
 */
public final class ReplicationConnection implements AutoCloseable {
  private static final String DUPLICATE_OBJECT = "42710";
  private static final String UNDEFINED_OBJECT = "42704";
  private static final String OBJECT_IN_USE = "55006";
  private static final String UNDEFINED_FILE = "58P01";

  private final Connection connection;
  private final Address address;
  private KeptLogins.Session session;

  private ReplicationConnection(KeptLogins.Session session, Address address) {
    this.session = session;
    this.connection = session.connection();
    this.address = address;
  }

  /**
   * A server's address and the credentials for it.
   *
   * @param host host name or address
   * @param port port
   * @param user role with the REPLICATION attribute
   * @param password the role's password, if it has one
   * @param sslmode libpq's sslmode
   * @param sslrootcert the authorities by which the server is verified; else the driver's default
   */
  public record Address(
      String host,
      int port,
      String user,
      Optional<Secret> password,
      Optional<String> sslmode,
      Optional<Path> sslrootcert) {
    public Address(
        String host, int port, String user, Optional<Secret> password, Optional<String> sslmode) {
      this(host, port, user, password, sslmode, Optional.empty());
    }

    public Address with(TlsOptions tls) {
      return new Address(host, port, user, password, tls.sslmode(), tls.sslrootcert());
    }

    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /**
   * Which server answers, and how far its log goes.
   *
   * @param systemIdentifier the identity of its data
   * @param timeline its timeline
   * @param position end of its log on disk; for a standby, of what it has received or replayed,
   *     whichever is later (source, {@code GetStandbyFlushRecPtr})
   */
  public record Identity(String systemIdentifier, int timeline, Lsn position) {}

  /**
   * Connects once, or takes a kept session. The SQL state of the {@link SQLException} says why it
   * failed.
   */
  public static ReplicationConnection tryOpen(Address address, Duration timeout)
      throws SQLException {
    return tryOpen(address, timeout, timeout);
  }

  /** The same with a shorter timeout for the TCP connection alone (pgjdbc, "connectTimeout"). */
  public static ReplicationConnection tryOpen(
      Address address, Duration timeout, Duration tcpTimeout) throws SQLException {
    Properties properties = ServerConnection.properties(address, timeout, "replication");
    if (tcpTimeout.compareTo(timeout) < 0) {
      PGProperty.CONNECT_TIMEOUT.set(
          properties, String.valueOf(Math.max(1, tcpTimeout.toSeconds())));
    }
    // "true" means physical replication: no database, the simple protocol, no queries at the start.
    PGProperty.REPLICATION.set(properties, "true");
    return new ReplicationConnection(
        KeptLogins.sender(
            address,
            timeout,
            limit -> ServerConnection.connect(ServerConnection.limited(properties, limit))),
        address);
  }

  /** The server's major version, which it has told at the login. */
  public String majorVersion() {
    try {
      return Integer.toString(connection.getMetaData().getDatabaseMajorVersion());
    } catch (SQLException failure) {
      throw refused("its version", failure);
    }
  }

  public Identity identify() {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("IDENTIFY_SYSTEM")) {
      result.next();
      return new Identity(
          text(result, "systemid"), result.getInt("timeline"), Lsn.parse(text(result, "xlogpos")));
    } catch (SQLException failure) {
      throw refused("identifying itself", failure);
    }
  }

  /**
   * Whether the server is in recovery; empty if unknown. From version 14 on {@code in_hot_standby}
   * says so. Before that, transactions are read-only in recovery. This proves nothing if they are
   * read-only by default.
   */
  public Optional<Boolean> inRecovery() {
    return setting("in_hot_standby")
        .or(() ->
            setting("transaction_read_only")
                .filter(readOnly ->
                    !isOn(readOnly)
                        || !isOn(setting("default_transaction_read_only").orElse("on"))))
        .map(ReplicationConnection::isOn);
  }

  private static boolean isOn(String value) {
    return value.equals("on");
  }

  /** A setting of the server; empty if its version does not have it. */
  public Optional<String> setting(String name) {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("SHOW " + name)) {
      result.next();
      return Optional.ofNullable(result.getString(1));
    } catch (SQLException failure) {
      if (UNDEFINED_OBJECT.equals(failure.getSQLState())) {
        return Optional.empty();
      }
      throw refused("the setting " + name, failure);
    }
  }

  /** The history of one of the server's timelines. */
  public TimelineHistory history(int timeline) {
    if (timeline == 1) {
      return TimelineHistory.none(1);
    }
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("TIMELINE_HISTORY " + timeline)) {
      result.next();
      return TimelineHistory.parse(timeline, text(result, "content"));
    } catch (SQLException failure) {
      throw refused("the history of timeline " + timeline, failure);
    }
  }

  /**
   * Whether the server still has the log of a timeline from a position on. This asks as a standby
   * does; afterwards the connection cannot be used for anything else.
   */
  public boolean hasLog(int timeline, Lsn position) {
    session = KeptLogins.Session.unkept(connection);
    try {
      connection
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyDual("START_REPLICATION PHYSICAL " + position + " TIMELINE " + timeline)
          .readFromCopy();
      return true;
    } catch (SQLException failure) {
      if (UNDEFINED_FILE.equals(failure.getSQLState())) {
        return false;
      }
      throw refused("the WAL from " + position, failure);
    }
  }

  /**
   * Creates a slot that keeps the log from now on.
   *
   * @return whether it is new; false if it existed
   */
  public boolean createSlot(String name) {
    requireSlotName(name);
    try (Statement statement = connection.createStatement()) {
      statement.execute("CREATE_REPLICATION_SLOT " + name + " PHYSICAL RESERVE_WAL");
      return true;
    } catch (SQLException failure) {
      if (DUPLICATE_OBJECT.equals(failure.getSQLState())) {
        return false;
      }
      throw refused("the replication slot " + name, failure);
    }
  }

  /** Drops a slot if it exists. Fails if a client is connected to it. */
  public void dropSlot(String name) {
    tryDropSlot(name)
        .ifPresent(failure -> {
          throw refused("removing the replication slot " + name, failure);
        });
  }

  /**
   * Drops a slot if it exists and no client is connected to it.
   *
   * @return whether it is gone
   */
  public boolean dropUnusedSlot(String name) {
    Optional<SQLException> failure = tryDropSlot(name);
    if (failure.isPresent() && !OBJECT_IN_USE.equals(failure.get().getSQLState())) {
      throw refused("removing the replication slot " + name, failure.get());
    }
    return failure.isEmpty();
  }

  private Optional<SQLException> tryDropSlot(String name) {
    requireSlotName(name);
    try (Statement statement = connection.createStatement()) {
      statement.execute("DROP_REPLICATION_SLOT " + name);
      return Optional.empty();
    } catch (SQLException failure) {
      return UNDEFINED_OBJECT.equals(failure.getSQLState())
          ? Optional.empty()
          : Optional.of(failure);
    }
  }

  @Override
  public void close() {
    try {
      session.release();
    } catch (SQLException failure) {
      throw refused("closing the connection", failure);
    }
  }

  private static void requireSlotName(String name) {
    if (!SlotName.isValid(name)) {
      throw new UsageException(
          "'"
              + name
              + "' is no name of a replication slot: expected 1 to 63 lower-case letters, digits"
              + " and underscores; correct primary_slot_name in the recovery template");
    }
  }

  private static String text(ResultSet result, String column) throws SQLException {
    String text = result.getString(column);
    if (text == null) {
      throw new SQLException("no " + column + " in the answer");
    }
    return text;
  }

  private EnvironmentException refused(String what, SQLException failure) {
    return new EnvironmentException(
        "the server at " + address + " refused " + what + ": " + failure.getMessage(), failure);
  }
}
