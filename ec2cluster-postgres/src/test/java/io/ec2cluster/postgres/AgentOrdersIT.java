package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.spi.Forwarding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whose orders an agent takes during a migration. */
@Tag("ci")
class AgentOrdersIT {
  private static final String OWNERS =
      "ALTER SCHEMA ec2cluster_migration_orders OWNER TO %s;"
          + " ALTER TABLE ec2cluster_migration_orders.orders OWNER TO %s;";

  @Test
  void onlyThoseInASchemaAndTableOfASuperuser() throws InterruptedException {
    try (TestCluster cluster = new TestCluster()) {
      Node primary = cluster.node(11);
      assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
      Forwarding orders = cluster.engine(primary).forwarding().orElseThrow();
      cluster.sql(
          primary,
          """
          CREATE ROLE writer; CREATE SCHEMA ec2cluster_migration_orders;
          CREATE TABLE ec2cluster_migration_orders.orders AS SELECT 1 AS id, 'FORWARD' AS kind,
            'elsewhere.example.com' AS primary_name, '' AS replica_name, '127.0.0.99' AS host,
            1 AS agent_port, now() + interval '1 h' AS expires, false AS answered, '' AS failure;
          """);
      assertThat(orders.pending()).map(Forwarding.Order::kind).contains(Forwarding.Kind.FORWARD);

      cluster.sql(primary, OWNERS.formatted("writer", "CURRENT_USER"));
      assertThat(orders.pending()).isEmpty();

      cluster.sql(primary, OWNERS.formatted("CURRENT_USER", "writer"));
      assertThat(orders.pending()).isEmpty();
    }
  }
}
