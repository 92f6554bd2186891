package io.ec2cluster.e2e.operations;

import static java.util.stream.Collectors.joining;

import io.ec2cluster.testing.standin.TestSecrets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;

/**
 * What an application needs of its cluster: a database with an extension, settings, and users.
 *
 * @param guests further users, which a change of the configuration takes away
 * @param workMem megabytes of a setting that a reload applies
 * @param sharedBuffers megabytes of a setting that needs a restart
 */
record Application(List<String> guests, int workMem, int sharedBuffers) {
  static final String USER = "app";
  static final String PASSWORD = "shop-" + TestSecrets.MARK;
  static final Application FIRST = new Application(List.of("intern", "auditor"), 5, 16);

  static final String SCHEMA =
      """
      CREATE TABLE written (id bigint PRIMARY KEY);
      CREATE TABLE customer (name citext PRIMARY KEY);
      INSERT INTO customer SELECT 'Customer ' || n FROM generate_series(1, 1000) AS n
      """;

  /** Uses the extension, an index and both settings. */
  static final String QUERY =
      """
      SELECT concat_ws(', ', name, current_setting('work_mem'), current_setting('shared_buffers'))
      FROM customer WHERE name = 'CUSTOMER 7'
      """;

  String answer() {
    return "Customer 7, %dMB, %dMB".formatted(workMem, sharedBuffers);
  }

  /** The same without its first guest, and with other settings. */
  Application changed(boolean needsRestart) {
    return new Application(
        guests.subList(1, guests.size()), workMem + 1, sharedBuffers + (needsRestart ? 8 : 0));
  }

  /** The stored configuration. */
  String configuration() {
    return """
    failover: automatic
    postgres:
      password: "ssm:/password"
      settings: {work_mem: %dMB, shared_buffers: %dMB}
      hba: ["host shop all 127.0.0.0/8 scram-sha-256"]
      users: {app: {password: "ssm:/password"}%s}
      databases: {shop: {owner: app, extensions: [citext]}}
    """
        .formatted(
            workMem,
            sharedBuffers,
            guests.stream().map(", %s: {password: 'ssm:/password'}"::formatted).collect(joining()));
  }

  /** Logs in with the stock driver, which gives a silent server up after this many seconds. */
  static Connection connect(Machine machine, String user, int seconds) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", user);
    properties.setProperty("password", PASSWORD);
    properties.setProperty("connectTimeout", Integer.toString(seconds));
    properties.setProperty("socketTimeout", Integer.toString(seconds));
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/shop".formatted(machine.node.address(), machine.site.nodes.port()),
        properties);
  }

  /**
   * The first value that a statement returns, or nothing; fails the test if the server does not.
   */
  static String ask(Machine machine, String sql) {
    try (Connection connection = connect(machine, USER, 20);
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      ResultSet rows = statement.getResultSet();
      return rows.next() ? String.valueOf(rows.getString(1)) : "";
    } catch (SQLException failure) {
      throw new AssertionError(machine + " does not answer " + sql + ": " + failure, failure);
    }
  }
}
