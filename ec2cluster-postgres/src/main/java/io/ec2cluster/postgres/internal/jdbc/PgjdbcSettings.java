package io.ec2cluster.postgres.internal.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Executor;
import org.postgresql.util.ObjectFactory;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/**
 * The settings that pgjdbc reads in Driver.connect, and that this driver needs before that call.
 */
final class PgjdbcSettings {
  private static final String DEFAULTS = "org/postgresql/driverconfig.properties";

  private PgjdbcSettings() {}

  /**
   * The application's properties, above the defaults on the class path, where the first file wins.
   */
  static Properties withDefaults(Properties info) throws SQLException {
    Properties defaults = new Properties();
    defaults.setProperty("user", System.getProperty("user.name"));
    try {
      ClassLoader loader = org.postgresql.Driver.class.getClassLoader();
      List<URL> files =
          Collections.list(
              loader == null
                  ? ClassLoader.getSystemResources(DEFAULTS)
                  : loader.getResources(DEFAULTS));
      Collections.reverse(files);
      for (URL file : files) {
        try (InputStream text = file.openStream()) {
          defaults.load(text);
        }
      }
    } catch (IOException unreadable) {
      throw ClusterUrl.invalid("cannot read " + DEFAULTS + " on the class path: " + unreadable);
    }
    Properties all = new Properties(defaults);
    info.stringPropertyNames().forEach(key -> all.setProperty(key, info.getProperty(key)));
    return all;
  }

  /** What runs the logins: the application's {@code connectExecutor}, or else a new thread. */
  static Executor loginExecutor(Properties all) throws SQLException {
    String name = all.getProperty("connectExecutor", "");
    try {
      return name.isEmpty()
          ? Session.NEW_THREAD
          : ObjectFactory.instantiate(
              Executor.class, name, all, true, all.getProperty("connectExecutorArg"));
    } catch (ReflectiveOperationException | ClassCastException failed) {
      throw new PSQLException(
          "found connectExecutor=%s, which cannot be created: expected a public class that implements Executor and accepts connectExecutorArg"
              .formatted(name),
          PSQLState.INVALID_PARAMETER_VALUE,
          failed);
    }
  }
}
