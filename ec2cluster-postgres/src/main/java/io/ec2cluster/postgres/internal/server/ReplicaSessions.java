package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Suppliers;
import io.ec2cluster.spi.ClientSessions;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The applications' sessions on a standby, and on a primary that is cut off. */
public final class ReplicaSessions implements ClientSessions {
  /** Needs no log, but misses a client that has rolled back since. */
  private static final String LAST_WROTE =
      "query ~* '^[[:space:]]*(insert|update|delete|merge)[[:space:]]'";

  /**
   * Backup programs also keep sessions outside of a transaction. No name leads to a Unix socket.
   */
  private static final String CLIENTS =
      """
      FROM pg_stat_activity WHERE pg_is_in_recovery() AND backend_type = 'client backend'
        AND client_addr IS NOT NULL AND application_name !~* '^(ec2cluster$|pg_dump|pgbackrest|barman)'
        AND query !~* 'pg_(backup_start|start_backup)'
      """;

  /**
   * Without track_activities there is no state, but each transaction holds a lock on its own id.
   */
  private static final String IDLE =
      """
      state IN ('idle', 'idle in transaction (aborted)')
        OR state = 'disabled' AND pid NOT IN (SELECT pid FROM pg_locks WHERE locktype = 'virtualxid')
      """;

  private final Supplier<Server> server;
  private final Supplier<ServerLog> log;

  public ReplicaSessions(Supplier<Server> server) {
    this.server = server;
    this.log = Suppliers.memoize(() -> new ServerLog(server.get().layout()));
  }

  @Override
  public int disconnectWriters() throws InterruptedException {
    String prefix =
        ask("SHOW log_line_prefix;").stream()
            .flatMap(List::stream)
            .collect(Collectors.joining("\t"));
    List<Integer> processes = new RefusedWritesLogParser(prefix).processesIn(log.get().newText());
    return ask("SELECT pg_terminate_backend(pid) %s AND (pid = ANY (ARRAY%s::int[]) OR %s);"
            .formatted(CLIENTS, processes, LAST_WROTE))
        .size();
  }

  @Override
  public boolean disconnectOlderThan(Duration age) throws InterruptedException {
    return ask("""
    SELECT CASE WHEN %s THEN pg_terminate_backend(pid) ELSE false END
    %s AND backend_start < now() - make_interval(secs => %s)
    UNION ALL SELECT false WHERE NOT pg_is_in_recovery();
    """
            .formatted(IDLE, CLIENTS, age.toSeconds()))
        .isEmpty();
  }

  /**
   * Postgres answers a cancel during that wait with success, and a termination with no answer to
   * the commit (source, {@code SyncRepWaitForLSN}).
   */
  @Override
  public int disconnectWaitingCommits() throws InterruptedException {
    return ask("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND backend_type = 'client backend';")
        .size();
  }

  /** The agent's open session also works when the clients have taken every connection. */
  private List<List<String>> ask(String sql) throws InterruptedException {
    return server.get().sql().probeOrFail(sql);
  }
}
