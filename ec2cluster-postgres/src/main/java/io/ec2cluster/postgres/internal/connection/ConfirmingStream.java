package io.ec2cluster.postgres.internal.connection;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/** Reads a primary's new WAL as a standby does, and confirms it unstored. Not thread-safe. */
public final class ConfirmingStream implements AutoCloseable {
  /** So many messages are read at most before they are confirmed. */
  private static final int BATCH = 16;

  private final Connection connection;
  private final PGReplicationStream stream;
  private LogSequenceNumber confirmed;

  private ConfirmingStream(Connection connection) throws SQLException {
    this.connection = connection;
    this.confirmed = endOfLog(connection);
    this.stream =
        connection
            .unwrap(PGConnection.class)
            .getReplicationAPI()
            .replicationStream()
            .physical()
            .withStartPosition(confirmed)
            .start();
  }

  /**
   * Begins to stream from the present end of the WAL.
   *
   * @param name the {@code application_name}
   */
  public static ConfirmingStream open(
      ReplicationConnection.Address address, String name, Duration timeout) throws SQLException {
    Properties properties = ServerConnection.properties(address, timeout, "replication");
    PGProperty.REPLICATION.set(properties, "true");
    PGProperty.APPLICATION_NAME.set(properties, name);
    Connection connection = ServerConnection.connect(properties);
    try {
      return new ConfirmingStream(connection);
    } catch (SQLException failed) {
      connection.close();
      throw failed;
    }
  }

  private static LogSequenceNumber endOfLog(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("IDENTIFY_SYSTEM")) {
      result.next();
      return LogSequenceNumber.valueOf(Objects.requireNonNull(result.getString("xlogpos")));
    }
  }

  /** Confirms all that has arrived, without waiting for more. Returns whether there was any. */
  public boolean confirmReceived() throws SQLException {
    int messages = 0;
    while (messages < BATCH && stream.readPending() != null) {
      messages++;
      confirmed = stream.getLastReceiveLSN();
    }
    stream.setFlushedLSN(confirmed);
    stream.setAppliedLSN(confirmed);
    stream.forceUpdateStatus();
    return messages > 0;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
