package io.ec2cluster.e2e.postgres;

import io.ec2cluster.e2e.support.RowWriter;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/** Inserts its rows into the table {@code written} of Postgres servers. */
public final class SqlWriter extends RowWriter {
  /** The table that it writes to, and the role as which it does. */
  static final String PREPARATION =
      "CREATE TABLE written (writer text, id bigint);"
          + " CREATE ROLE writer LOGIN PASSWORD 'writer'; GRANT INSERT ON written TO writer";

  private static final String READ_ONLY_SQL_TRANSACTION = "25006";

  SqlWriter(String name, Supplier<Optional<String>> address, int port) {
    super(name, address, server -> open(name, server + ":" + port));
  }

  private static Session open(String name, String server) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("user", "writer");
    properties.setProperty("password", "writer");
    properties.setProperty("localSocketAddress", "127.0.0.1");
    properties.setProperty("connectTimeout", "1");
    properties.setProperty("socketTimeout", "1");
    try {
      Connection connection =
          DriverManager.getConnection("jdbc:postgresql://" + server + "/postgres", properties);
      try {
        PreparedStatement insert = connection.prepareStatement("INSERT INTO written VALUES (?, ?)");
        insert.setString(1, name);
        return new SqlSession(connection, insert);
      } catch (SQLException e) {
        connection.close();
        throw e;
      }
    } catch (SQLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private record SqlSession(Connection connection, PreparedStatement insert) implements Session {
    @Override
    public boolean write(long id) throws IOException {
      try {
        insert.setLong(2, id);
        insert.executeUpdate();
        return true;
      } catch (SQLException e) {
        if (READ_ONLY_SQL_TRANSACTION.equals(e.getSQLState())) {
          return false;
        }
        throw new IOException(e.getMessage(), e);
      }
    }

    @Override
    public void close() throws IOException {
      try {
        connection.close();
      } catch (SQLException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }
}
