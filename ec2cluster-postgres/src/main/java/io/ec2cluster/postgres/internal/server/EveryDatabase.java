package io.ec2cluster.postgres.internal.server;

import java.time.Duration;
import java.util.List;

/** Scripts for psql that visit all databases of a server. */
public final class EveryDatabase {
  public static final Duration TIMEOUT = Duration.ofMinutes(10);

  /**
   * The URI of a row of pg_database. Each byte of the name is escaped, because it may have any
   * encoding, and so that psql takes none for syntax. Unlike the cast, convert_to would refuse
   * bytes that this database's encoding lacks.
   */
  public static final String URI =
      "'postgresql:///' || regexp_replace(encode(replace(datname::text, '\\', '\\\\')::bytea, 'hex'), '..', '%\\&', 'g')";

  /** The limit -2 marks a database whose DROP has begun (documentation, "pg_database"). */
  private static final String DATABASES =
      "SELECT " + URI + " FROM pg_database WHERE datallowconn AND datconnlimit <> -2;";

  private EveryDatabase() {}

  public static String script(Server server, String ofOne) throws InterruptedException {
    return String.join("", scripts(server, ofOne));
  }

  /** One for each database, so that a failure in one does not stop the others. */
  public static List<String> scripts(Server server, String ofOne) throws InterruptedException {
    return scripts(server.sql(TIMEOUT), ofOne);
  }

  /** The same, with the time limit of these sessions. */
  public static List<String> scripts(LocalSql sql, String ofOne) throws InterruptedException {
    return sql.rows(DATABASES).stream()
        .map(row -> "\\connect -reuse-previous=on " + row.get(0) + "\n" + ofOne)
        .toList();
  }
}
