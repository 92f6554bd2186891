package io.ec2cluster.e2e.postgres;

import com.google.common.math.Quantiles;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.postgresql.jdbc.PgConnection;

/**
 * Times a query through the driver and through pgjdbc alone. Both use the same socket and server
 * process, in turns. It needs only the runnable jar, so a test host can run it.
 */
public final class QueryTimes {
  private static final int PAIRS = 2000;
  private static final int QUERIES = 50;

  private QueryTimes() {}

  /** Takes the URL and the user as arguments, and the password from {@code PGPASSWORD}. */
  public static void main(String[] arguments) throws SQLException {
    compare(arguments[0], arguments[1], System.getenv("PGPASSWORD"));
  }

  static void compare(String url, String user, String password) throws SQLException {
    try (Connection ours = DriverManager.getConnection(url, user, password)) {
      Connection plain = ours.unwrap(PgConnection.class);
      List<Double> ratios = new ArrayList<>();
      List<Double> micros = new ArrayList<>();
      for (int pair = -PAIRS / 2; pair < PAIRS; pair++) {
        boolean oursFirst = pair % 2 == 0;
        double first = time(oursFirst ? ours : plain);
        double second = time(oursFirst ? plain : ours);
        if (pair >= 0) {
          ratios.add(oursFirst ? first / second : second / first);
          micros.add((oursFirst ? second : first) / QUERIES / 1000);
        }
      }
      System.out.printf(
          Locale.ROOT,
          "a query: %.1f us with pgjdbc, median ratio %.3f%n",
          Quantiles.median().compute(micros),
          Quantiles.median().compute(ratios));
    }
  }

  private static double time(Connection connection) throws SQLException {
    long begun = System.nanoTime();
    for (int i = 0; i < QUERIES; i++) {
      try (PreparedStatement statement = connection.prepareStatement("SELECT ?")) {
        statement.setInt(1, i);
        try (ResultSet row = statement.executeQuery()) {
          if (!row.next() || row.getInt(1) != i) {
            throw new AssertionError("wrong answer to query " + i);
          }
        }
      }
    }
    return (double) (System.nanoTime() - begun);
  }
}
