package io.ec2cluster.hosts;

import static io.ec2cluster.hosts.Migrations.serverBehind;
import static io.ec2cluster.hosts.Migrations.sql;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.hosts.Migrations.Pair;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A stack with Postgres 15 moves to one with 17, back, and forth again. Its clients know only the
 * old one: pgbench its PgBouncer, one application its name, and another its URL for the driver.
 */
@OnHosts
@Tag("examples")
@Timeout(2400)
class MigrationUpgradeIT {
  private static final String SENDERS =
      "FROM pg_stat_replication WHERE state = 'streaming' AND client_addr = '%s'";

  private Vpc vpc;
  private Cluster older;
  private Cluster newer;
  private Host home;
  private PooledLoad load;
  private Application application;
  private Shop shop;
  private String start;

  @BeforeEach
  @Timeout(2400)
  void launch() throws IOException, InterruptedException {
    vpc = new Vpc("migration-upgrade");
    Pair pair = Pair.launch(vpc, 2);
    older = pair.older();
    newer = pair.newer();
    start = pair.start();
    home = vpc.launch("application");

    load = new PooledLoad(older, home);
    application = new Application(older, home, Stack.APPLICATION_PASSWORD);
    Shop.install(home);
    shop = new Shop(home, "");
    sql(older.primary(), Migrations.HISTORY_KEY + ";" + Migrations.WRITTEN_KEY);
  }

  @AfterEach
  void end() throws IOException {
    vpc.close();
  }

  @Test
  void clientsOfTheOldStackFollowAndLoseNoRow() throws IOException, InterruptedException {
    Host old = older.awaitAll();
    Host first = newer.awaitAll();
    // The old archive in the same bucket had a second timeline before the new cluster's first.
    assertThat(List.of(Migrations.timeline(old), Migrations.timeline(first))).containsOnly(2);

    Duration longest = load.during(() -> moveForthBackAndForth(old, first));

    System.out.println("the longest transaction: " + longest);
    assertThat(sql(first, "SELECT count(*) FROM pgbench_history")).isEqualTo(load.confirmed());
    Migrations.assertBalanced(first);
    Migrations.awaitRows(first, application);
    assertHasOrders(first, Instant.EPOCH);
    assertThat(Migrations.traces(first)).isEmpty();
    changePrimaries(old, first);
  }

  private void moveForthBackAndForth(Host old, Host first) {
    first.run(start);
    assertThat(Migrations.traces(old)).isNotEmpty();
    application.awaitWriteTo(old);

    first.run("ec2cluster migrate switch");
    assertForwards(older, old, newer, first);
    Migrations.awaitRows(older.nodesBut(old).get(0), application);

    first.run("ec2cluster migrate switch --back");
    assertForwards(newer, first, older, old);
    Migrations.awaitRows(newer.nodesBut(first).get(0), application);

    first.run("ec2cluster migrate switch");
    assertForwards(older, old, newer, first);

    first.run("ec2cluster migrate finish");
    assertForwards(older, old, newer, first);
  }

  /** The old cluster goes on forwarding, and at last the driver does without it. */
  private void changePrimaries(Host old, Host first) {
    Host second = newer.nodesBut(first).get(0);
    newer.awaitAll().run("ec2cluster handover");
    assertForwards(older, old, newer, second);

    Host successor = older.nodesBut(old).get(0);
    assertThat(old.run("ec2cluster handover")).doesNotContain("pause the clients", "not done");
    assertForwards(older, successor, newer, second);

    newer.awaitAll().cutPower();
    awaitClientsAt(first, older.nodes());
    second.boot();

    sql(successor, "postgres", "ALTER DATABASE app ALLOW_CONNECTIONS true");
    assertThat(Migrations.traces(successor)).isEmpty();
    Await.each(older.nodes(), Host::powerOff);
    Instant alone = Instant.now();
    newer.awaitAll().run("ec2cluster handover");
    awaitClientsAt(second, newer.nodes());
    assertHasOrders(second, alone);
  }

  private void assertForwards(Cluster from, Host idle, Cluster to, Host writer) {
    awaitClientsAt(writer, Iterables.concat(from.nodes(), to.nodes()));
    assertThat(to.awaitAll()).isEqualTo(writer);
    assertThat(from.primary()).isEqualTo(writer);
    Await.until(() -> assertThat(vpc.resolve(from.replicaName())).isEqualTo(to.nodesBut(writer)));

    // The replica has to find its own primary anew, whose name now leads elsewhere.
    String senders = SENDERS.formatted(from.nodesBut(idle).get(0).address());
    for (String query : List.of("SELECT pg_terminate_backend(pid, 5000) ", "SELECT true ")) {
      Await.until(() -> assertThat(sql(idle, "postgres", query + senders)).isEqualTo("t"));
    }
    Await.until(() -> assertThat(idle.run("ec2cluster status")).contains(to.primaryName()));
  }

  private void awaitClientsAt(Host writer, Iterable<Host> poolers) {
    application.awaitWriteTo(writer);
    shop.awaitOrderAt(writer);
    for (Host pooler : poolers) {
      Await.until(() ->
          assertThat(serverBehind(home, pooler.address(), 6432))
              .as("behind the PgBouncer of %s", pooler)
              .isEqualTo(writer.address()));
    }
  }

  private void assertHasOrders(Host primary, Instant since) {
    List<String> stored = shop.ordersSince(since);
    assertThat(sql(primary, "SELECT id FROM orders").lines()).containsAll(stored);
  }
}
