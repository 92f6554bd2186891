package io.ec2cluster.postgres.internal.access;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.array;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ErrorText;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.replication.ConnectedReplicas;
import io.ec2cluster.postgres.internal.replication.HeldReplay;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Ends the sessions of users who have lost a right. Postgres checks {@code LOGIN} and {@code
 * REPLICATION} only at the login, and a session keeps a role that it has taken with SET ROLE. The
 * pooler's connections to the server are such sessions too.
 */
final class UserSessions {
  /** A condition on pg_stat_activity. A subscription's worker would only be started again. */
  static final String OF_A_CLIENT = "backend_type IN ('client backend', 'walsender')";

  /**
   * Ordinary roles see no backend_type in the sessions of others, and may not end a superuser's.
   */
  private static final String END =
      """
      SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity JOIN pg_roles r ON r.oid = usesysid
      WHERE usename = ANY (%s) AND pid <> pg_backend_pid() AND coalesce(%s, NOT rolsuper)
      """;

  private static final String LISTENS = "SELECT 1 WHERE current_setting('listen_addresses') <> '';";

  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(10);

  private final Server server;

  UserSessions(Server server) {
    this.server = server;
  }

  void endHere(List<String> users) throws InterruptedException {
    server.sql().rows(ending(users) + ";");
  }

  /** Call this on the primary, after the change is committed. */
  void endEverywhere(List<String> users, StepContext step) throws InterruptedException {
    // A server that is being restored listens nowhere, and the other members have other data.
    if (users.isEmpty() || server.sql().rows(LISTENS).isEmpty()) {
      return;
    }
    server
        .sql()
        .administer(
            "GRANT pg_signal_backend TO %s;"
                .formatted(SqlQuoting.identifier(server.settings().replicationUser())));
    endHere(users);
    String position = server.sql().rows("SELECT pg_current_wal_lsn();").get(0).get(0);
    for (Map.Entry<String, String> replica : replicas().entrySet()) {
      try {
        endOn(replica.getValue(), position, users, step);
      } catch (SQLException | EnvironmentException | DeadlineException failed) {
        step.notDone(
            "sessions of %s may still be open on %s (%s). Its agent ends those of a removed user once the change has arrived there; end others with pg_terminate_backend"
                .formatted(
                    String.join(", ", users),
                    replica.getKey(),
                    ErrorText.inOneLine(String.valueOf(failed.getMessage()))));
      }
    }
  }

  /** The hosts by their instances. One that has left the pool is known only by its connection. */
  private Map<String, String> replicas() throws InterruptedException {
    Map<String, String> hosts = new TreeMap<>();
    server
        .sql()
        .rows(
            "SELECT application_name, host(client_addr) FROM pg_stat_replication WHERE client_addr IS NOT NULL AND usename = ANY (%s) AND %s;"
                .formatted(array(server.login().roles()), ConnectedReplicas.IS_REPLICA))
        .forEach(row -> hosts.put(row.get(0), row.get(1)));
    hosts.putAll(new PasswordRotations(server.context()).otherMembers());
    return hosts;
  }

  /** Until a replica has replayed the change, the user could simply log in again. */
  private void endOn(String host, String position, List<String> users, StepContext step)
      throws SQLException, InterruptedException {
    try (ServerConnection replica =
        ServerConnection.tryOpenEvenIfFull(server.address(host, server.layout().port()), TIMEOUT)) {
      String replayed = "SELECT pg_last_wal_replay_lsn() >= " + SqlQuoting.literal(position);
      if (HeldReplay.isOn(replica)) {
        step.notDone(
            "the replica at %s is delayed or paused: until it has replayed the change, %s can log in there as before"
                .formatted(host, String.join(", ", users)));
      } else {
        step.await(
            "the replica at " + host + " to replay the change",
            REPLAY_TIMEOUT,
            () -> replica.row(replayed).get(0).equals("t"));
      }
      replica.run(ending(users));
    }
  }

  private static String ending(List<String> users) {
    return END.formatted(array(users), OF_A_CLIENT);
  }
}
