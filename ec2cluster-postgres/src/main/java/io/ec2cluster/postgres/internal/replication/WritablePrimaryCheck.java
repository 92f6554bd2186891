package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ErrorText;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds what makes a primary refuse writes, without writing. Any database role may ask this. */
public final class WritablePrimaryCheck {
  /**
   * Whether the whole server is read-only, as opposed to the role or database that asks. Where a
   * role or database is exempt, the default is a precaution, and the application can write.
   */
  public static final String READ_ONLY =
      """
      EXISTS (SELECT FROM pg_settings WHERE name = 'default_transaction_read_only'
              AND setting = 'on' AND source NOT IN ('user', 'database', 'database user')
              AND NOT EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) AS line
                WHERE line ~* '^default_transaction_read_only=(of|f|n|0)'))\
      """;

  /**
   * Whether commits wait for replicas of which none is connected. Their states are hidden from
   * ordinary roles, their names are not. A standby cluster's node makes no commits.
   */
  private static final String AWAITS_NOBODY =
      """
      names <> '' AND NOT pg_is_in_recovery() AND current_setting('synchronous_commit') NOT IN ('local', 'off')
      AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE application_name NOT IN ('', 'ec2cluster')
        AND (strpos(names, '*') > 0 OR strpos(lower(names), lower(application_name)) > 0))\
      """;

  /** A missing database, a system error, and damage (documentation, "PostgreSQL Error Codes"). */
  private static final List<String> DAMAGE = List.of("3D000", "58", "XX");

  /**
   * A role that only reads is usual, and is not reported. Neither is a database that admits no
   * clients, or a migration's copy: both have to stay read-only. A limit of -2 marks a database
   * whose drop was interrupted, which the server does not count.
   */
  private static final String QUESTION =
      """
      SELECT %s,
             (SELECT string_agg(to_json(datname)::text, ', ' ORDER BY datname)
              FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase
              WHERE setrole = 0 AND datallowconn AND datconnlimit <> 0
                AND NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = '%s')
                AND EXISTS (SELECT FROM unnest(setconfig) AS line
                  WHERE line ~* '^default_transaction_read_only=(on|t|y|1)')),
             to_json(datname)::text, greatest(age(datfrozenxid), mxid_age(datminmxid)) AS oldest,
             %s
      FROM pg_database, current_setting('synchronous_standby_names') AS names
      WHERE datconnlimit <> -2 ORDER BY oldest DESC LIMIT 1
      """
          .formatted(READ_ONLY, SlotName.OF_MIGRATION, AWAITS_NOBODY);

  private final Server server;

  public WritablePrimaryCheck(Server server) {
    this.server = server;
  }

  /**
   * What a primary has answered.
   *
   * @param values those of the further queries; none if it did not answer
   */
  public record Result(List<Finding> findings, List<String> values) {}

  /** The findings about a primary, which may be this node. */
  public List<Finding> of(Member primary) throws InterruptedException {
    return of(primary, List.of()).findings();
  }

  /** The same with further queries of one value each, which then need no session of their own. */
  public Result of(Member primary, List<String> further) throws InterruptedException {
    String id = primary.instanceId();
    String question =
        "SELECT %s writes.* FROM (%s) AS writes;\n"
            .formatted(
                further.stream().map("(%s),"::formatted).collect(Collectors.joining()), QUESTION);
    Optional<List<String>> here =
        id.equals(server.instanceId()) ? askHere(question) : Optional.empty();
    try {
      List<String> row = here.isPresent() ? here.get() : ask(primary, question);
      return new Result(
          findings(id, row.subList(further.size(), row.size())), row.subList(0, further.size()));
    } catch (SQLException refused) {
      return new Result(ofRefusal(id, refused), List.of());
    } catch (EnvironmentException refused) {
      return new Result(unknown(id), List.of());
    }
  }

  private static List<Finding> ofRefusal(String id, SQLException refused) {
    return DAMAGE.stream().anyMatch(String.valueOf(refused.getSQLState())::startsWith)
        ? List.of(
            Finding.problem(
                "the primary %s cannot read its data (%s)"
                    .formatted(id, ErrorText.inOneLine(String.valueOf(refused.getMessage()))),
                "see its log. If files are lost, stop it and run 'ec2cluster promote' on a replica"))
        : unknown(id);
  }

  private static List<Finding> unknown(String id) {
    return List.of(
        Finding.notChecked(
            "whether " + id + " accepts writes is not known: it could not be queried"));
  }

  private Optional<List<String>> askHere(String question) throws InterruptedException {
    try {
      return server.sql().probe(question).answer().flatMap(rows -> rows.stream().findFirst());
    } catch (EnvironmentException notThisUser) {
      return Optional.empty();
    }
  }

  /** Unlike psql, the driver tells the code of a refused login. */
  private List<String> ask(Member primary, String question) throws SQLException {
    try (ServerConnection connection =
        ServerConnection.tryOpenEvenIfFull(server.address(primary), Server.PROBE_TIMEOUT)) {
      return connection.tryRow(question);
    }
  }

  /** Reads the answer to {@link #QUESTION}. */
  private List<Finding> findings(String id, List<String> row) {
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
    // With 'synchronous' the list is ours. Unless it is strict, a missing replica soon leaves it.
    ClusterSettings cluster = server.context().settings();
    if (row.get(4).equals("t") && cluster.synchronous().strict()) {
      found.add(
          Finding.problem(
              "commits on the primary %s hang, because synchronous.strict is on and no synchronous replica is connected"
                  .formatted(id),
              "if that lasts, bring a replica back or add one, or turn synchronous.strict off"));
    } else if (row.get(4).equals("t") && cluster.synchronousReplicas() == 0) {
      found.add(
          Finding.problem(
              "commits on the primary %s hang, because no replica of its synchronous_standby_names is connected"
                  .formatted(id),
              "remove that setting there, for example with ALTER SYSTEM RESET, and run 'ec2cluster reload'"));
    }
    WraparoundCheck.finding(id, row.get(2), Long.parseLong(row.get(3))).ifPresent(found::add);
    return found;
  }
}
