package io.ec2cluster.postgres;

import io.ec2cluster.postgres.internal.jdbc.ClusterUrl;
import io.ec2cluster.postgres.internal.jdbc.FollowedClusters;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC driver for {@code jdbc:ec2cluster:postgresql://HOST[:AGENT-PORT],.../DATABASE?...}. It
 * asks the agents where the primary is, and leaves the rest to pgjdbc. Thread-safe.
 *
 * <p>When the primary changes, it aborts the connections to the old one. A call then fails with the
 * SQL state 08007 if it may have committed something, with 08003 if its transaction is rolled back,
 * and with 08006 if none was open. Nothing is repeated.
 */
public final class Driver implements java.sql.Driver {
  /** Shared, because each pool makes a driver of its own. */
  private static final FollowedClusters CLUSTERS = new FollowedClusters();

  static {
    try {
      DriverManager.registerDriver(new Driver(), CLUSTERS::closeUnused);
    } catch (SQLException failed) {
      throw new ExceptionInInitializerError(failed);
    }
  }

  /** Creates one. {@link DriverManager} does that by itself. */
  public Driver() {}

  @Override
  public @Nullable Connection connect(String url, @Nullable Properties info) throws SQLException {
    return acceptsURL(url) ? CLUSTERS.connect(ClusterUrl.parse(url, info)) : null;
  }

  @Override
  public boolean acceptsURL(@Nullable String url) throws SQLException {
    if (url == null) {
      throw new SQLException("the URL is null");
    }
    return url.startsWith(ClusterUrl.SCHEME);
  }

  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties info) {
    return new org.postgresql.Driver()
        .getPropertyInfo(url.replace(ClusterUrl.SCHEME, "jdbc:"), new Properties(info));
  }

  @Override
  public int getMajorVersion() {
    return 0;
  }

  @Override
  public int getMinorVersion() {
    return 1;
  }

  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("this driver logs through SLF4J");
  }
}
