package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Forwarding;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Gives orders to the agent of a cluster's primary, through one row in its database {@code
 * postgres}. The table is unlogged, so that no failover or restore brings an old order back.
 */
final class OrderTable {
  static final String SCHEMA = Migration.PREFIX + "_orders";
  static final String TABLE = SCHEMA + ".orders";

  /** Longer than the agent waits for its node's lock, or for its poolers. */
  private static final Duration ANSWER = Duration.ofSeconds(45);

  private static final Duration POLL = Duration.ofMillis(10);

  private static final String CREATE =
      """
      DROP SCHEMA IF EXISTS %s CASCADE; CREATE SCHEMA %1$s;
      CREATE UNLOGGED TABLE %s (id bigint, kind text, primary_name text, replica_name text,
        host text, agent_port int, expires timestamptz, answered boolean, failure text);
      ALTER TABLE %2$s REPLICA IDENTITY FULL, ENABLE ROW LEVEL SECURITY;
      """
          .formatted(SCHEMA, TABLE);

  private final Site site;
  private final OperationContext context;
  private volatile boolean created;
  private volatile long id;

  OrderTable(Site site, OperationContext context) {
    this.site = site;
    this.context = context;
  }

  void ensureCreated() throws InterruptedException {
    if (!created) {
      site.execute(Site.MAINTENANCE, CREATE);
      created = true;
    }
  }

  /** Replaces the last order, whether that was carried out or not. */
  void give(Forwarding.Kind kind, Optional<ClusterAddress> other) throws InterruptedException {
    id = context.random().nextLong();
    site.execute(
        Site.MAINTENANCE,
        (created ? "" : CREATE)
            + "DELETE FROM %1$s; INSERT INTO %1$s VALUES (%2$d, '%3$s', %4$s, %5$s, %6$s, %7$d, now() + interval '%8$d s', false, '')"
                .formatted(
                    TABLE,
                    id,
                    kind.name(),
                    literal(other.map(ClusterAddress::primaryName).orElse("")),
                    literal(other.flatMap(ClusterAddress::replicaName).orElse("")),
                    literal(other.map(ClusterAddress::host).orElse("")),
                    other.map(ClusterAddress::agentPort).orElse(0),
                    ANSWER.toSeconds()));
    created = true;
  }

  /** Returns when the last order is carried out. */
  void await() throws InterruptedException {
    TimeLimit limit = TimeLimit.of(context.time(), ANSWER, "");
    String query = "SELECT failure FROM %s WHERE id = %d AND answered".formatted(TABLE, id);
    List<String> answer = site.column(Site.MAINTENANCE, query);
    while (answer.isEmpty()) {
      if (limit.isOver()) {
        throw new DeadlineException(
            "the agent on the primary of %s has not answered within %s: start it or see its log, then repeat the command"
                .formatted(site.name(), TimeLimit.rounded(ANSWER)));
      }
      context.time().sleep(POLL);
      answer = site.column(Site.MAINTENANCE, query);
    }
    if (!answer.get(0).isEmpty()) {
      throw new EnvironmentException(
          "the agent on the primary of %s says: %s".formatted(site.name(), answer.get(0)));
    }
  }

  void drop() throws InterruptedException {
    created = false;
    site.execute(Site.MAINTENANCE, "DROP SCHEMA IF EXISTS " + SCHEMA + " CASCADE");
  }
}
