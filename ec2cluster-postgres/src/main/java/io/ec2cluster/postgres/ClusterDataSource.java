package io.ec2cluster.postgres;

import io.ec2cluster.postgres.internal.jdbc.ClusterUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Hashtable;
import java.util.Objects;
import java.util.Properties;
import javax.naming.Context;
import javax.naming.Name;
import javax.naming.Reference;
import javax.naming.spi.ObjectFactory;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A data source without a pool whose connections are those of the {@link Driver}. It has all
 * properties of pgjdbc's. Its server names and port numbers are those of the agents; the default
 * port is 8008. Thread-safe once its properties are set.
 */
public class ClusterDataSource extends PGSimpleDataSource {
  private static final long serialVersionUID = 1L;

  /** Creates one. Set its URL, or its server names and its database. */
  public ClusterDataSource() {}

  /**
   * Takes hosts, database and parameters from a URL of the driver.
   *
   * @throws IllegalArgumentException if it is no such URL
   */
  @Override
  public void setUrl(String url) {
    try {
      ClusterUrl.parse(url, null).copyTo(this);
    } catch (SQLException wrong) {
      throw new IllegalArgumentException(wrong.getMessage(), wrong);
    }
  }

  @Override
  public String getUrl() {
    return super.getUrl().replaceFirst("jdbc:", ClusterUrl.SCHEME);
  }

  /** Sets the hosts that lead to agents. Those without a port number get the default one. */
  @Override
  public void setServerNames(@Nullable String @Nullable [] names) {
    super.setServerNames(names);
    setPortNumbers(Arrays.copyOf(getPortNumbers(), getServerNames().length));
  }

  @Override
  public Connection getConnection(@Nullable String user, @Nullable String password)
      throws SQLException {
    Properties login = new Properties();
    if (user != null) {
      login.setProperty("user", user);
    }
    if (password != null) {
      login.setProperty("password", password);
    }
    return Objects.requireNonNull(new Driver().connect(getUrl(), login));
  }

  @Override
  public String getDescription() {
    return "Non-pooling DataSource that follows the primary of an ec2cluster cluster";
  }

  @Override
  protected Reference createReference() {
    return new Reference(ClusterDataSource.class.getName(), Factory.class.getName(), null);
  }

  /**
   * Makes a data source from its reference in JNDI. pgjdbc's factory knows only its own classes.
   */
  public static final class Factory implements ObjectFactory {
    /** Creates one. JNDI does that by itself. */
    public Factory() {}

    @Override
    public @Nullable Object getObjectInstance(
        @Nullable Object stored,
        @Nullable Name name,
        @Nullable Context context,
        @Nullable Hashtable<?, ?> environment) {
      if (!(stored instanceof Reference reference)
          || !reference.getClassName().equals(ClusterDataSource.class.getName())) {
        return null;
      }
      ClusterDataSource source = new ClusterDataSource();
      source.setFromReference(reference);
      return source;
    }
  }
}
