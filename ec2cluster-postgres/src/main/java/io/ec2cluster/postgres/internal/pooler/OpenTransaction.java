package io.ec2cluster.postgres.internal.pooler;

import com.google.common.net.InetAddresses;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A transaction that holds one of PgBouncer's connections. Its statements are not read, because
 * they may contain secrets.
 *
 * @param client its address and port
 * @param pid the process id of the server's backend
 * @param age at least. Only the primary knows it; elsewhere it is the time since the last statement
 */
record OpenTransaction(String database, String user, String client, int pid, Duration age) {
  /** The clients come last, because their names for themselves can break up a table. */
  static final String QUESTION = ConsoleTables.question("SERVERS", "CLIENTS");

  private static final String AGES =
      """
      SELECT pid || ':' || client_port, floor(extract(epoch FROM now() - xact_start))::bigint
      FROM pg_stat_activity WHERE xact_start IS NOT NULL AND client_port IS NOT NULL;
      """;

  /** Those in the answer to the {@link #QUESTION}, the oldest first. */
  static List<OpenTransaction> of(ConsoleTables shown, Server server) throws InterruptedException {
    Map<String, Duration> ages = new HashMap<>();
    try {
      for (List<String> row :
          server.sql().probeIfUp(AGES).flatMap(Reply::answer).orElse(List.of())) {
        ages.put(row.get(0), Duration.ofSeconds(Long.parseLong(row.get(1))));
      }
    } catch (EnvironmentException | UsageException unknown) {
      // PgBouncer's times will do.
    }
    return of(shown, ages, server.context().time().now());
  }

  /** The ages are by a backend's process id and its client's port. */
  static List<OpenTransaction> of(ConsoleTables shown, Map<String, Duration> ages, Instant now) {
    Map<String, ConsoleTables.Row> clients = new HashMap<>();
    shown.rows(1).forEach(client -> clients.putIfAbsent(client.text("ptr"), client));
    List<OpenTransaction> all = new ArrayList<>();
    for (ConsoleTables.Row row : shown.rows(0)) {
      if (!row.text("link").isEmpty()) {
        ConsoleTables.Row client =
            clients.getOrDefault(row.text("link"), new ConsoleTables.Row(Map.of()));
        Instant asked = PooledConnection.time(client.text("request_time")).orElse(now);
        all.add(
            new OpenTransaction(
                row.text("database"),
                row.text("user"),
                InetAddresses.isInetAddress(client.text("addr"))
                    ? client.text("addr") + " port " + client.number("port")
                    : "an unknown address",
                row.number("remote_pid"),
                ages.getOrDefault(
                    row.text("remote_pid") + ":" + row.text("local_port"),
                    Duration.ofSeconds(Math.max(0, Duration.between(asked, now).toSeconds())))));
      }
    }
    all.sort(Comparator.comparing(OpenTransaction::age).reversed());
    return all;
  }

  boolean isIn(Pool pool) {
    return database.equals(pool.database()) && user.equals(pool.user());
  }

  String text() {
    return "that of the user '%s' in the database '%s' from %s, open for at least %s in the server's process %s"
        .formatted(user, database, client, TimeLimit.rounded(age), pid);
  }
}
