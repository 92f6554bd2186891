package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import java.util.stream.Collectors;

/**
 * The settings by which a subscription's workers read values. The server opens their sessions, so
 * no option reaches them. Instead the subscription's owner gets settings of its own in that
 * database, which win over all other defaults (documentation, "ALTER ROLE").
 */
final class WorkerSettings {
  private static final ImmutableList<String> NAMES =
      ImmutableList.of("client_encoding", "array_nulls", "xmloption");

  /** A condition on {@code setrole} and {@code setting} of pg_db_role_setting. */
  static final String OURS =
      "pg_get_userbyid(setrole) = current_user AND split_part(setting, '=', 1) = ANY (%s)"
          .formatted(SqlQuoting.array(NAMES));

  /** Our session has the right values, but rows arrive in the database's encoding. */
  private static final String NEEDED =
      """
      SELECT format('%%s = %%L', name, current_setting(replace(name, 'client_', 'server_')))
      FROM unnest(%s) name
      WHERE name IN (SELECT split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting
          WHERE setrole = 0 OR pg_get_userbyid(setrole) = current_user
        UNION SELECT lower(f.name) FROM pg_file_settings f)
      """
          .formatted(SqlQuoting.array(NAMES));

  private WorkerSettings() {}

  /** The statements that override those for which somebody has chosen a default. */
  static String setting(Site subscriber, String database) throws InterruptedException {
    return subscriber.column(database, NEEDED).stream()
        .map(assignment -> altering(database, "SET " + assignment))
        .collect(Collectors.joining());
  }

  static String resetting(String database) {
    return NAMES.stream()
        .map(name -> altering(database, "RESET " + name))
        .collect(Collectors.joining());
  }

  private static String altering(String database, String change) {
    return "ALTER ROLE CURRENT_USER IN DATABASE " + identifier(database) + " " + change + ";\n";
  }
}
