package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.hosts.Application.Row;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Postgres by the manual. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PostgresManualIT extends ByManual {
  private static final String REWINDING =
      "/var/lib/postgresql/" + Debian.CHOSEN.postgres + "/main.ec2cluster-rewinding";

  PostgresManualIT() {
    super(Engine.POSTGRES, "maindb");
  }

  /** What autovacuum does to the package's cluster after a minute. It uses object ids. */
  @Override
  void afterInstallation(Host node) {
    sql(node, "ANALYZE");
    sql(node, "CHECKPOINT");
    assertThat(sql(node, "SELECT next_oid > 16384 FROM pg_control_checkpoint()")).isEqualTo("t");
  }

  @Test
  void aBrokenConfigurationStopsNeitherAnAgentNorATakeoverNorABoot() {
    Host first = cluster.awaitAll();
    cluster.configure("broken: [\n");
    try {
      Await.each(cluster.nodes(), node -> node.run("systemctl restart ec2cluster-agent.service"));
      Await.until(() ->
          first.run(
              "curl -s localhost:8008/metrics | grep '^ec2cluster_failover_candidates.* 2$'"));

      first.cutPower();
      application.awaitWriteTo(cluster.awaitSuccessorOf(first));
      first.boot();

      Await.until(() -> first.run("curl -sf localhost:8008/replica"));
      assertThat(first.log()).contains("using the last valid copy of " + Manual.CONFIGURATION);
    } finally {
      Await.each(cluster.nodes(), node -> node.run("sed -i '$d' " + Manual.CONFIGURATION));
    }
    cluster.awaitAll();
  }

  /** The start of a unit that is skipped would succeed, and nobody would look. */
  @Test
  void aBrokenConfigurationWithoutACopyFailsTheStartOfTheServersUnit() {
    Host replica = cluster.nodesBut(cluster.awaitAll()).get(0);
    replica.run("echo 'broken: [' >>" + Manual.CONFIGURATION);
    replica.run("mkdir -p /root/copy; mv /var/lib/ec2cluster/configuration-* /root/copy");

    Shell.Result start = replica.attempt("systemctl restart " + Engine.POSTGRES.unit);

    replica.run("mv /root/copy/* /var/lib/ec2cluster; sed -i '$d' " + Manual.CONFIGURATION);
    Await.until(() ->
        replica.run(
            "systemctl reset-failed %1$s; systemctl start %1$s".formatted(Engine.POSTGRES.unit)));
    assertThat(start.succeeded()).as("the start").isFalse();
    cluster.awaitAll();
  }

  @Test
  void aNewReplicaCopiesTheSuccessorOfAPrimaryThatDiesDuringItsCopy() {
    Host first = cluster.awaitAll();
    Host fresh = cluster.nodesBut(first).get(0);
    Host other = cluster.nodesBut(first).get(1);
    String program = "/usr/lib/postgresql/%s/bin/pg_basebackup".formatted(Debian.CHOSEN.postgres);
    fresh.run("mv %1$s %1$s.real".formatted(program));
    fresh.write(program, "#!/bin/sh\nexec %s.real --max-rate=32k \"$@\"\n".formatted(program));
    fresh.run(
        """
        chmod 755 %s
        systemctl stop ec2cluster-agent.service ec2cluster-init.service %s
        rm -r /var/lib/postgresql/%s/main/*
        """
            .formatted(program, Engine.POSTGRES.unit, Debian.CHOSEN.postgres));
    fresh.run("systemctl start --no-block ec2cluster-init.service ec2cluster-agent.service");
    String copying = "SELECT backup_streamed > 0 FROM pg_stat_progress_basebackup";
    Await.until(() -> assertThat(sql(first, copying)).isEqualTo("t"));
    awaitCommitsWithout(first, fresh);

    first.cutPower();

    fresh.run("mv %1$s.real %1$s".formatted(program));
    assertThat(cluster.awaitSuccessorOf(first)).isEqualTo(other);
    String sender = "SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'";
    Await.until(() -> assertThat(sql(fresh, sender)).isIn(other.address(), cluster.primaryName()));
    first.boot();
    application.awaitWriteTo(cluster.awaitAll());
    application.assertNeverTwoWriters();
  }

  @Test
  void nobodyTakesOverWithoutTheCommitsThatARebootedReplicaHasYetToReplay()
      throws InterruptedException {
    Host first = cluster.awaitAll();
    Await.until(
        () -> assertThat(first.run("ec2cluster failover")).contains("no confirmed commit would"));
    Host ahead = cluster.nodesBut(first).get(0);
    Host behind = cluster.nodesBut(first).get(1);
    long synchronous = System.nanoTime();
    application.awaitWriteTo(first);
    cluster.vpc().network().cut(first.address(), behind.address());
    application.awaitWriteTo(first);

    first.freeze();
    // In force from its boot on. Earlier, it would no longer be a candidate.
    sql(ahead, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
    ahead.cutPower();
    first.cutPower();
    cluster.vpc().network().repair(first.address(), behind.address());
    ahead.boot();
    Await.until(() -> sql(ahead, "SELECT 1"));
    // Longer than the lease, and than a candidate pauses between two comparisons.
    TimeUnit.SECONDS.sleep(15);
    assertThat(sql(ahead, "SELECT pg_last_wal_receive_lsn()")).as("it still replays").isEmpty();
    sql(ahead, "ALTER SYSTEM RESET recovery_min_apply_delay");
    sql(ahead, "SELECT pg_reload_conf()");

    Host second = cluster.awaitSuccessorOf(first);
    List<Row> confirmed =
        application.rows().stream().filter(row -> row.sent() > synchronous).toList();
    assertThat(application.missingOn(second, confirmed)).isEmpty();
    application.awaitWriteTo(second);
    first.boot();
    cluster.awaitAll();
    application.assertNeverTwoWriters();
  }

  /**
   * The third node takes over without the last log of the primary that the rewind has read. This is
   * the last test, because commits are asynchronous from here on.
   */
  @Test
  @Order(Integer.MAX_VALUE)
  void aFormerPrimaryComesBackThoughItsSuccessorDiesRightAfterTheRewind() {
    cluster.awaitAll();
    cluster.configure("synchronous: {replicas: 0}\n");
    init();
    Network network = cluster.vpc().network();
    Host first = cluster.awaitAll();
    cluster.nodesBut(first).forEach(node -> network.cut(first.address(), node.address()));
    application.awaitWriteTo(first);
    cluster.killServer(first);
    Host second = cluster.awaitSuccessorOf(first);
    Host third = cluster.nodesBut(first).get(1 - cluster.nodesBut(first).indexOf(second));
    assertThat(cluster.awaitFailover()).isEqualTo(second);
    cluster.nodesBut(first).forEach(node -> network.repair(first.address(), node.address()));

    first.run("until [ -e %s ]; do sleep 0.02; done".formatted(REWINDING));
    network.cut(second.address(), third.address());
    first.run("while [ -e %s ]; do sleep 0.02; done".formatted(REWINDING));
    second.cutPower();
    network.repair(second.address(), third.address());
    Host last = cluster.awaitSuccessorOf(second);
    second.boot();

    assertThat(cluster.awaitAll()).isEqualTo(last);
    List<Row> all = application.rows();
    List<Row> lost = application.missingOn(last, all);
    Await.until(() -> assertThat(application.missingOn(first, all)).isEqualTo(lost));
    application.assertNeverTwoWriters();
  }

  /** Until a heartbeat says so, that replica may have the last commit, and nobody takes over. */
  private void awaitCommitsWithout(Host primary, Host replica) {
    Await.until(() ->
        assertThat(sql(primary, "SHOW synchronous_standby_names"))
            .doesNotContain(replica.instanceId()));
    AwsGateway gateway = cluster.vpc().gateway();
    int sent = gateway.heartbeats().size();
    Await.until(() -> assertThat(gateway.heartbeats()).hasSizeGreaterThan(sent + 3));
  }

  /** An agent may hold the node's lock for a moment. */
  private void init() {
    Await.each(cluster.nodes(), node -> Await.until(() -> node.run("ec2cluster init")));
  }

  private static String sql(Host node, String text) {
    return node.run("cd /; runuser -u postgres -- psql -XAtq -c \"%s\"".formatted(text));
  }
}
