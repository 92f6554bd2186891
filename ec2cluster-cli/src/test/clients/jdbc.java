import com.zaxxer.hikari.HikariDataSource;
import java.security.*;
import java.sql.SQLException;
import java.util.concurrent.locks.LockSupport;

/** Keeps writing with JDBC. Client describes the markers and the output. */
class Writer {
  public static void main(String[] arguments) {
    // BEGIN DEFAULTS
    var pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:postgresql://primary.maindb.example.com:5432/app");
    pool.setUsername("app");
    pool.setPassword(System.getenv("PGPASSWORD"));
    // END DEFAULTS
    new Thread(() -> work(pool)).start();
    work(pool);
  }

  private static void work(HikariDataSource pool) {
    for (; ; LockSupport.parkNanos(200_000_000)) {
      try (var connection = pool.getConnection();
          var insert = connection.prepareStatement("INSERT INTO written VALUES (?)")) {
        connection.setAutoCommit(false);
        insert.setString(1, "jdbc");
        insert.execute();
        connection.commit();
        System.out.println("ok");
      } catch (SQLException failure) {
        System.out.println("failed " + failure.toString().replace('\n', ' '));
      }
    }
  }
}
