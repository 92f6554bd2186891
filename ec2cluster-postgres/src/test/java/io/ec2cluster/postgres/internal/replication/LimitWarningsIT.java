package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The warnings of limits that a user would otherwise learn of from clients. */
@Tag("ci")
class LimitWarningsIT {
  private final TestCluster cluster = new TestCluster();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void onlyAUsersUnloggedRowsCount() throws InterruptedException {
    TestCluster.Node node = cluster.node(11);
    cluster.init(node).orThrow();
    cluster.sql(
        node,
        """
        CREATE SCHEMA ec2cluster_migration_orders;
        CREATE UNLOGGED TABLE ec2cluster_migration_orders.orders AS SELECT 1;
        CREATE UNLOGGED TABLE carts (id serial PRIMARY KEY, content text);
        """);
    assertThat(cluster.doctor(node, "data").verdict()).isEqualTo(Finding.Verdict.OK);

    cluster.sql(node, "INSERT INTO carts DEFAULT VALUES;");
    cluster.sql(
        node, "CREATE TABLESPACE fast LOCATION '%s';".formatted(cluster.ownedFolder("fast")));
    cluster.sql(node, "CREATE DATABASE shop TEMPLATE postgres TABLESPACE fast;");

    assertThat(cluster.doctor(node, "data").found())
        .contains("unlogged tables in the databases 'postgres', 'shop',");
  }

  @Test
  void theFounderNamesAPgBouncerThatMayServeAnotherCluster() {
    var pooler =
        new PostgresSettings.PgBouncer(
            Optional.of("127.0.0.99"),
            cluster.port(),
            "pgbouncer",
            Optional.empty(),
            List.of("app"),
            Optional.empty(),
            List.of("true", "{address}"),
            Duration.ofSeconds(10),
            Duration.ofMinutes(1));
    TestCluster.Node node = cluster.node(11, own -> own.pgbouncer(Map.of("shop", pooler)));

    assertThat(cluster.init(node).notes().toString()).contains("PgBouncer at 127.0.0.99");
    assertThat(cluster.init(node).notes().toString()).doesNotContain("PgBouncer");
  }
}
