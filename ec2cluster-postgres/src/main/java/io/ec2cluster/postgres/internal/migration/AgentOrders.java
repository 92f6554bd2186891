package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import com.google.common.base.CharMatcher;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Forwarding;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The agent's side of {@link OrderTable}. It asks in the agent's own session. */
public final class AgentOrders implements Forwarding {
  /** Whoever may create schemas in the database could otherwise redirect the clients. */
  private static final String TRUSTED =
      """
      SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE nspname = '%s' AND relname = 'orders' AND relkind = 'r'
        AND NOT EXISTS (SELECT FROM pg_roles WHERE oid IN (relowner, nspowner) AND NOT rolsuper)
      """
          .formatted(OrderTable.SCHEMA);

  /** A limit of 0 lets superusers in on purpose. */
  private static final String STALE =
      """
      SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
        JOIN pg_database d ON d.oid = datid JOIN pg_roles r ON r.oid = usesysid
      WHERE backend_type = 'client backend' AND NOT starts_with(application_name, '%s')
        AND (NOT datallowconn OR datconnlimit = 0 AND NOT rolsuper)
      """
          .formatted(Site.APPLICATION);

  private final Supplier<Server> server;

  public AgentOrders(Supplier<Server> server) {
    this.server = server;
  }

  @Override
  public Optional<Order> pending() throws InterruptedException {
    if (ask("SELECT true WHERE EXISTS (" + TRUSTED + ")").isEmpty()) {
      return Optional.empty();
    }
    return ask(
            "SELECT id, kind, primary_name, replica_name, host, agent_port FROM %s WHERE NOT answered AND expires > now()"
                .formatted(OrderTable.TABLE))
        .stream()
        .findFirst()
        .map(row -> new Order(Long.parseLong(row.get(0)), Kind.valueOf(row.get(1)), other(row)));
  }

  private static Optional<ClusterAddress> other(List<String> row) {
    return Optional.of(row.get(2))
        .filter(name -> !name.isEmpty())
        .map(
            name ->
                new ClusterAddress(
                    name,
                    Optional.of(row.get(3)).filter(replicas -> !replicas.isEmpty()),
                    row.get(4),
                    Integer.parseInt(row.get(5))));
  }

  @Override
  public void answer(Order order, Optional<String> failure) throws InterruptedException {
    String why = CharMatcher.javaIsoControl().replaceFrom(failure.orElse(""), ' ');
    ask(
        """
        SET TRANSACTION READ WRITE; SET LOCAL synchronous_commit = local;
        UPDATE %s SET answered = true, failure = %s WHERE id = %d
        """
            .formatted(OrderTable.TABLE, literal(why), order.id()));
  }

  @Override
  public void endStaleSessions() throws InterruptedException {
    ask(STALE);
  }

  private List<List<String>> ask(String sql) throws InterruptedException {
    return server.get().sql().probeOrFail("BEGIN;\n" + sql + "; COMMIT;");
  }
}
