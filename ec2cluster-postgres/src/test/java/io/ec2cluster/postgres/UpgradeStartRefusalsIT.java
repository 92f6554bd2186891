package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.internal.commands.maintenance.MajorVersions;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.role.InitOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * The states of a cluster with backups in which {@code upgrade-major} does not begin, and the
 * orders that a member does not obey. The tests share a primary and its replica, which stay as they
 * are. A script pretends the later version.
 */
@Tag("ci")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UpgradeStartRefusalsIT {
  private final StandbySite site = new StandbySite("maindb", 11);
  private final TestCluster servers = site.servers();
  private final Node primary = site.node();
  private final Node replica = servers.node(12);
  private final int version = servers.server(primary).layout().version();
  private final Path later =
      servers.binWith("postgres", "echo 'postgres (PostgreSQL) %d.0'".formatted(version + 1));

  @BeforeAll
  void startServers() {
    site.init();
    site.sql("CREATE TABLE kept (x int)");
    site.run(replica, "init", InitOptions.defaults(), 0);
  }

  @BeforeEach
  void expectAgents() {
    site.configure("failover: automatic");
  }

  @AfterAll
  void stopServers() {
    site.close();
  }

  @Test
  void programsOfAnotherVersionThanTheOneAskedFor() {
    assertRefused(version + 2, later, 2, "expected the programs of PostgreSQL");
  }

  @Test
  void replicasWithoutAgentsThatTakeRequests() {
    site.configure("");

    assertRefused(version + 1, later, 2, "need agents that take requests");
  }

  @Test
  void primaryThatDoesNotRun() {
    servers.stop(primary, "fast");
    try {
      assertRefused("a published primary that runs here");
    } finally {
      servers.start(primary);
    }
  }

  @Test
  void clusterThatItsStandbyHasReplaced() {
    site.mark("with the backups in /elsewhere\ntimeline 12\n");
    try {
      assertRefused("was replaced by its standby");
    } finally {
      site.run("standby detach", new StandbyDetachOptions(true), 0);
    }
  }

  @Test
  void serverThatDoesNotArchive() {
    site.sql("ALTER SYSTEM SET archive_command = 'true'");
    reloadUntil("archive_command = 'true'");
    try {
      assertRefused("does not archive to");
    } finally {
      site.sql("ALTER SYSTEM RESET archive_command");
      reloadUntil("archive_command <> 'true'");
    }
  }

  private void reloadUntil(String condition) {
    site.sql("SELECT pg_reload_conf()");
    servers.awaitSql(
        primary,
        "SELECT %s FROM current_setting('archive_command') archive_command".formatted(condition),
        "t");
  }

  @Test
  void slotOfAnotherProgramWhoseLossIsNotAccepted() {
    site.sql("SELECT pg_create_physical_replication_slot('feed', true)");
    try {
      assertRefused("does not keep the slot feed");
    } finally {
      site.sql("SELECT pg_drop_replication_slot('feed')");
    }
  }

  @Test
  void secondUpgradeOnTheNode() {
    NodeLock first =
        NodeLock.acquire(
            servers.folder().resolve("state"),
            "maindb.upgrade",
            primary.id(),
            "upgrade-major",
            Time.system());
    try (first) {
      assertRefused("another operation");
    }
  }

  @Test
  void orderToCheckAServerThatIsNoRunningReplica() {
    assertNotObeyed(
        primary, new Order(Order.Task.CHECK, version, Optional.empty()), "a running replica");
  }

  @Test
  void orderToFetchTheCatalogsWhileThePrimaryServes() {
    assertNotObeyed(replica, Order.fetch(version, new Lsn(0), "key"), "has changed meanwhile");
  }

  @Test
  void orderToCatchUpWhileTheReplayIsPaused() {
    servers.sql(replica, "SELECT pg_wal_replay_pause()");
    try {
      assertNotObeyed(replica, Order.catchUp(new Lsn(0)), "delayed or paused");
    } finally {
      servers.sql(replica, "SELECT pg_wal_replay_resume()");
    }
  }

  @Test
  void orderToJoinWithoutTheCatalogs() {
    assertNotObeyed(servers.node(13), new Order(Order.Task.JOIN), "not have the new catalogs");
  }

  @Test
  void orderToResignWithoutAWayBack() {
    assertNotObeyed(primary, new Order(Order.Task.RESIGN), "has changed meanwhile");
  }

  private void assertRefused(String why) {
    assertRefused(version + 1, later, 3, why);
  }

  private void assertRefused(int to, Path programs, int exitCode, String why) {
    List<Object> before = site.snapshot(replica);
    UpgradeMajorOptions options =
        new UpgradeMajorOptions(
            Optional.of(to), Optional.of(programs), Optional.empty(), false, false, false);

    assertThat(site.run("upgrade-major", options, exitCode)).contains(why);

    assertThat(site.snapshot(replica)).isEqualTo(before);
  }

  private void assertNotObeyed(Node node, Order order, String why) {
    List<Object> before = site.snapshot(replica, node);
    MajorVersions agent = MajorVersions.of(site.engine()).orElseThrow();

    Report report = site.run(node, context -> agent.requested(context, order.text()));

    assertThat(site.snapshot(replica, node)).isEqualTo(before);
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.REFUSED);
    assertThat(report.message()).contains(why);
  }
}
