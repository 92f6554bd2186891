package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what makes a primary refuse writes, without writing. Any database role may ask this. */
public final class WriteCheck {
  /**
   * Whether the whole server is read-only, as opposed to the role or database that asks. Where a
   * role or database is exempt, the default is a precaution, and the application can write.
   */
  public static final String READ_ONLY =
      """
      EXISTS (SELECT FROM pg_settings WHERE name = 'default_transaction_read_only'
              AND setting = 'on' AND source NOT IN ('user', 'database', 'database user')
              AND NOT EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) AS line
                WHERE line ~* '^default_transaction_read_only=(of|f|n|0)'))""";

  /**
   * A role that only reads is usual, and is not reported. A limit of -2 marks a database whose drop
   * was interrupted, which the server does not count.
   */
  private static final String QUESTION =
      """
      SELECT %s,
             (SELECT string_agg(to_json(datname)::text, ', ' ORDER BY datname)
              FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase
              WHERE setrole = 0 AND EXISTS (SELECT FROM unnest(setconfig) AS line
                WHERE line ~* '^default_transaction_read_only=(on|t|y|1)')),
             to_json(datname)::text, greatest(age(datfrozenxid), mxid_age(datminmxid)) AS oldest
      FROM pg_database WHERE datconnlimit <> -2 ORDER BY oldest DESC LIMIT 1;
      """
          .formatted(READ_ONLY);

  /**
   * The server gives out no more ids 3 million before the wraparound, and warns in its log from 40
   * million before it (source, {@code SetTransactionIdLimit}).
   */
  private static final long PROBLEM_AGE = Integer.MAX_VALUE - 40_000_000L;

  /** The default of {@code vacuum_failsafe_age}. */
  private static final long WARNING_AGE = 1_600_000_000L;

  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final Server server;

  public WriteCheck(Server server) {
    this.server = server;
  }

  /** The findings about a primary, which may be this node. */
  public List<Finding> of(Member primary) throws InterruptedException {
    String id = primary.instanceId();
    Optional<List<String>> row = id.equals(server.instanceId()) ? askHere() : ask(primary);
    return row.isPresent()
        ? findings(id, row.get())
        : List.of(
            Finding.notChecked(
                "whether " + id + " accepts writes is not known: it does not let this node ask"));
  }

  private Optional<List<String>> askHere() throws InterruptedException {
    try {
      return server.sql().probe(QUESTION).answer().flatMap(rows -> rows.stream().findFirst());
    } catch (EnvironmentException notThisUser) {
      return Optional.empty();
    }
  }

  private Optional<List<String>> ask(Member primary) {
    try (ServerConnection connection =
        ServerConnection.tryOpen(server.address(primary.host(), primary.port()), TIMEOUT)) {
      return Optional.of(connection.tryRow(QUESTION));
    } catch (SQLException | EnvironmentException refused) {
      return Optional.empty();
    }
  }

  /** Reads the answer to {@link #QUESTION}. */
  static List<Finding> findings(String id, List<String> row) {
    List<Finding> found = new ArrayList<>();
    if (row.get(0).equals("t")) {
      found.add(
          Finding.problem(
              "the primary " + id + " refuses writes, because default_transaction_read_only is on",
              "turn it off there"));
    }
    if (!row.get(1).isEmpty()) {
      found.add(
          Finding.warning(
              "default_transaction_read_only is on for the database " + row.get(1),
              "if clients are to write there, turn it off with ALTER DATABASE"));
    }
    long age = Long.parseLong(row.get(3));
    if (age >= WARNING_AGE) {
      String fact =
          "the primary %s %s: the database %s is %s transactions from the wraparound"
              .formatted(
                  id,
                  age >= PROBLEM_AGE
                      ? "refuses writes, or is about to"
                      : "runs out of transaction ids",
                  row.get(2),
                  Integer.MAX_VALUE - age);
      String fix = "end old transactions, drop unused replication slots, and run VACUUM there";
      found.add(age >= PROBLEM_AGE ? Finding.problem(fact, fix) : Finding.warning(fact, fix));
    }
    return found;
  }
}
