package io.ec2cluster.postgres.internal.server;

import java.time.Duration;
import java.util.stream.Collectors;

/** Scripts for psql that visit all databases of a server. */
public final class EveryDatabase {
  public static final Duration TIMEOUT = Duration.ofMinutes(10);

  /**
   * Each byte of a name is escaped as in a URI, so that psql takes none for syntax. The limit -2
   * marks a database whose DROP has begun (documentation, "pg_database").
   */
  private static final String DATABASES =
      """
      SELECT regexp_replace(encode(convert_to(datname, 'SQL_ASCII'), 'hex'), '..', '%\\&', 'g')
        FROM pg_database WHERE datallowconn AND datconnlimit <> -2;
      """;

  private EveryDatabase() {}

  public static String script(Server server, String ofOne) throws InterruptedException {
    return server.sql(TIMEOUT).rows(DATABASES).stream()
        .map(row -> "\\connect -reuse-previous=on postgresql:///" + row.get(0) + "\n" + ofOne)
        .collect(Collectors.joining());
  }
}
