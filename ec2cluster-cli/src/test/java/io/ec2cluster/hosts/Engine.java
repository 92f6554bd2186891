package io.ec2cluster.hosts;

import io.ec2cluster.testing.standin.Sample;
import java.util.List;

/** What differs between the engines that have a primary, for an operator and an application. */
enum Engine {
  POSTGRES(
      "postgres",
      "Postgres",
      "/var/lib/postgresql",
      "postgresql@" + Debian.CHOSEN.postgres + "-main",
      "PGPASSWORD=$(cat %s) psql -XAtq -h %s -U app -c '%s'",
      "CREATE TABLE IF NOT EXISTS written (number bigint)",
      "SELECT number FROM written"),
  REDIS(
      "redis",
      "Redis",
      "/var/lib/redis",
      "redis-server",
      "REDISCLI_AUTH=$(cat %s) redis-cli -e $([ ! -e "
          + Application.AUTHORITY
          + " ] || echo --tls --cacert "
          + Application.AUTHORITY
          + ") -h %s --user app %s",
      "DEL written",
      "SMEMBERS written");

  final String id;

  /** Its heading in the manual. */
  final String title;

  final String dataFolder;
  final String unit;

  /** What the application does before it writes, and how it reads what it has written. */
  final String preparation;

  final String reading;
  private final String client;

  Engine(
      String id,
      String title,
      String dataFolder,
      String unit,
      String client,
      String preparation,
      String reading) {
    this.id = id;
    this.title = title;
    this.dataFolder = dataFolder;
    this.unit = unit;
    this.client = client;
    this.preparation = preparation;
    this.reading = reading;
  }

  /** One of them, for a long test of what both do alike. */
  static List<Engine> sample() {
    return Sample.oneOf(List.of(values()));
  }

  /** The command by which the application's user sends a request to a server. */
  String request(String passwordFile, String server, String request) {
    return String.format(client, passwordFile, server, request);
  }
}
