package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.beside;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.postgres.TwoSites.Site;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standby cluster with real servers and the real pgBackRest, run by the shipped command. */
@Tag("ci")
@Timeout(600)
class StandbyClusterIT {
  private static final String REPLACED = "was replaced by its standby";

  private final TwoSites sites = new TwoSites();
  private final Site east = sites.east;
  private final Site west = sites.west;

  StandbyClusterIT() throws IOException {}

  @AfterEach
  void stopClusters() throws IOException {
    sites.close();
  }

  @Test
  void aPlannedSwitchThereAndBackLosesNothingAndCopiesNothing() throws IOException {
    sites.start("");
    east.insert(2);
    west.awaitRows("1,2");
    assertThat(west.run("status").expect(0).output()).contains("read-only standby of", "lag ");
    assertThat(west.files()).isEmpty();
    assertThat(west.run("standby", "promote").expect(3).errors()).contains("leave --last");

    east.insert(3);
    east.run("leave", "--last").expect(0);
    west.run("standby", "promote").expect(0);
    west.insert(4);

    assertThat(west.sql(ROWS)).isEqualTo("1,2,3,4");
    assertThat(east.run("init").expect(3).errors()).contains(REPLACED);
    east.follow(east.node, west, "");
    east.run("standby", "start").expect(0);
    east.awaitRows("1,2,3,4");
    east.assertStandby();

    west.insert(5);
    west.run("leave", "--last").expect(0);
    east.run("standby", "promote").expect(0);
    east.insert(6);
    west.run("standby", "start").expect(0);

    west.awaitRows("1,2,3,4,5,6");
    assertThat(beside(east.node, "ec2cluster-old")).isEmpty();
    assertThat(beside(west.node, "ec2cluster-old")).isEmpty();

    east.nodes.stop(east.node);
    east.run("init").expect(0);
    east.insert(7);
    west.awaitRows("1,2,3,4,5,6,7");
  }

  @Test
  void afterADisasterNoArchivedRowIsLostAndTheOldSiteIsRewound() throws IOException {
    Node replica = east.node(12);
    sites.start("");
    east.nodes.init(replica).expect(0);
    west.nodes.stop(west.node);
    east.insert(2);
    east.backed.archive(east.node);
    east.sql("ALTER SYSTEM SET archive_timeout = 0");
    east.sql("SELECT pg_reload_conf()");
    east.insert(99);
    east.nodes.kill(east.node);

    assertThat(west.run("standby", "promote").expect(3).errors()).contains(ACCEPT);
    west.run("standby", "promote", ACCEPT).expect(0);
    west.insert(3);

    assertThat(west.sql(ROWS)).isEqualTo("1,2,3");
    assertThat(east.run("init").expect(3).errors()).contains(REPLACED);
    assertThat(east.run("lease", "check", "--start").expect(10).output()).contains(REPLACED);
    assertThat(east.nodes.run(replica, "promote", "--force").expect(3).errors()).contains(REPLACED);
    assertThat(east.run("restore", "--to", "latest", ACCEPT).expect(3).errors()).contains(REPLACED);
    east.nodes.run(replica, "node", "may-leave", "--capacity", "1").expect(11);
    east.backed.reachArchive(false);
    assertThat(east.run("init").expect(3).errors()).as("a mark that was seen").contains(REPLACED);
    east.backed.reachArchive(true);

    east.nodes.kill(replica);
    east.follow(east.node, west, west.stream(west.node));
    assertThat(east.run("standby", "start").expect(0).toString())
        .contains("rewound", "only this cluster had: 1");
    east.awaitRows("1,2,3");
    assertThat(beside(east.node, "ec2cluster-old")).isEmpty();

    west.insert(4);
    west.run("leave", "--last").expect(0);
    east.run("standby", "promote").expect(0);
    east.insert(5);
    west.run("standby", "start").expect(0);
    west.awaitRows("1,2,3,4,5");
    assertThat(east.backed.rowsAt(east.node, "latest")).startsWith("1,2,3,4");
  }

  @Test
  void itFollowsChangesOfPrimaryAndNeverReplacesASourceThatServes() throws IOException {
    Node second = east.node(12);
    sites.start(east.stream(east.node, second));
    east.nodes.init(second).expect(0);

    ToolRun successor = east.nodes.start(second, "promote", "--await-offer", "2m");
    east.run("handover").expect(0);
    successor.await().expect(0);
    east.nodes.sql(second, "INSERT INTO kept VALUES (2)");
    west.awaitRows("1,2");
    east.awaitRows("1,2");
    east.nodes.kill(second);
    east.run("promote").expect(0);
    east.insert(3);
    west.awaitRows("1,2,3");

    assertThat(west.run("standby", "promote", ACCEPT).expect(3).errors()).contains("still serves");
    west.run("promote", "--force").expect(3);
    assertThat(west.run("backup", "now").expect(3).errors()).contains("standby cluster");
    Node extra = west.node(22);
    west.follow(extra, east, "");
    assertThat(west.nodes.init(extra).expect(3).errors()).contains("has one node");
    west.run("reload").expect(0);
    west.run("restart").expect(0);
    west.assertStandby();

    configure(west.node, east.stream(east.node, second), "");
    west.run("init").expect(0);
    east.sql(SqlWriter.PREPARATION);
    try (SqlWriter _ = east.nodes.writer("busy", () -> Optional.of(east.node.address()))) {
      assertThat(west.run("standby", "promote", ACCEPT).expect(3).errors())
          .contains("just archived");
    }
    east.nodes.stop(east.node);
    east.run("init").expect(0);
    west.assertStandby();
  }

  @Test
  void aSourceThatHasStartedAgainHasNotStopped() throws IOException {
    sites.start("");
    east.run("leave", "--last").expect(0);
    east.backed.reachArchive(false);
    assertThat(east.run("init").expect(5).errors()).contains("says that this cluster has stopped");
    assertThat(west.run("standby", "promote").expect(3).errors())
        .contains("not known to have stopped");
    east.backed.reachArchive(true);
    configure(east.node, "archive_timeout: 2s", "archive_timeout: 1h");
    east.run("init").expect(0);
    east.insert(2);

    assertThat(west.run("standby", "promote").expect(3).errors())
        .contains("not known to have stopped");
  }

  @Test
  void aSilentRepositoryIsMarkedLater() throws IOException {
    sites.start("");
    east.nodes.kill(east.node);
    east.backed.reachArchive(false);

    assertThat(west.run("status").expect(10).output()).contains("standby-behind");
    west.run("standby", "promote", ACCEPT).expect(10);
    west.insert(2);
    assertThat(west.run("status").expect(10).output()).contains("standby-unfinished");
    east.backed.reachArchive(true);
    west.run("standby", "promote").expect(0);

    west.run("status").expect(0);
    assertThat(east.run("init").expect(3).errors()).contains(REPLACED);
    east.run("standby", "detach", "--force").expect(0);
    east.run("init").expect(0);
  }

  @Test
  void aDelayedCopyIsDetachedBeforeTheMistake() throws IOException {
    east.backed.found(east.node);
    east.sql(
        "CREATE SUBSCRIPTION orders CONNECTION 'host=/nowhere' PUBLICATION orders WITH (connect = false)");
    east.run("backup", "now").expect(0);
    west.follow(west.node, east, ", delay: 1h");
    configure(west.node, "engine: postgres\n", "engine: postgres\nsynchronous: {strict: true}\n");
    west.run("init").expect(0);
    east.sql("DELETE FROM kept");
    east.backed.archive(east.node);
    west.nodes.awaitSql(
        west.node,
        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay'",
        "1");
    west.run("status").expect(0);
    east.nodes.stop(east.node);
    List<String> before = east.files();

    west.run("standby", "detach").expect(0);
    west.sql("SET synchronous_commit = local; INSERT INTO kept VALUES (2)");

    assertThat(west.sql(ROWS)).isEqualTo("1,2");
    assertThat(west.sql("SELECT subslotname IS NULL FROM pg_subscription")).isEqualTo("t");
    assertThat(west.sql("SHOW max_logical_replication_workers")).isEqualTo("4");
    assertThat(east.files()).isEqualTo(before);
    assertThat(west.run("standby", "start").expect(3).errors()).contains(ACCEPT);
  }

  @Test
  void aLostNodeIsReplacedByAStandbyOnlyUntilThePromotion() throws IOException {
    sites.start(", max-lag: 1s");
    west.sql("SELECT pg_wal_replay_pause()");
    east.insert(2);
    east.backed.archive(east.node);
    Eventually.holds(
        () -> assertThat(west.run("status").expect(10).output()).contains("the standby lags by"));
    west.nodes.kill(west.node);
    Node next = west.node(22);
    west.follow(next, east, ", delay: 1h");

    west.nodes.init(next).expect(0);
    east.insert(3);
    east.sql("CREATE UNLOGGED TABLE sessions AS SELECT 1 AS x");
    east.run("leave", "--last").expect(0);
    assertThat(west.nodes.run(next, "standby", "promote").expect(3).errors()).contains("unlogged");
    west.nodes.run(next, "standby", "promote", ACCEPT).expect(0);

    assertThat(west.nodes.sql(next, ROWS)).isEqualTo("1,2,3");
    Node replica = west.node(23);
    west.follow(replica, east, "");
    west.nodes.init(replica).expect(0);
    west.nodes.assertReplicates(next, List.of(replica));
    west.nodes.run(replica, "leave", "--allow-empty", "--deadline", "1s").expect(0);
    west.nodes.kill(next);
    Node last = west.node(24);
    west.follow(last, east, "");
    assertThat(west.nodes.init(last).expect(3).errors()).contains("restore --to latest");
  }

  @Test
  void whatARestoreOfTheSourceDiscardsCanBeReadAndKept() throws IOException {
    Path store = Files.createDirectories(west.nodes.folder().resolve("cloud/ssm"));
    Files.writeString(store.resolve("members"), "of the west " + TestSecrets.MARK);
    configure(west.node, "  settings: {", "  password: ssm:/members\n  settings: {");
    west.follow(west.node, east, "");
    west.run("node", "find-primary").expect(11);
    east.backed.found(east.node);
    west.run("node", "find-primary").expect(12);
    west.run("init").expect(0);
    west.run("postgres", "passwords", "refresh").expect(0);
    assertThat(west.sql("SHOW primary_conninfo")).as("without a stream").isEmpty();

    String time = east.backed.write(east.node, 2);
    east.insert(3);
    west.awaitRows("1,2,3");
    east.backed.restore(east.node, time, ACCEPT).expect(0);
    Eventually.holds(
        () -> assertThat(west.node.data().resolve("pg_wal/00000002.history")).exists());
    assertThat(west.run("status").expect(10).output()).contains("cannot follow");
    west.nodes.stop(west.node);
    west.run("init").expect(0);
    Path tablespace =
        Files.createSymbolicLink(
            west.node.data().resolve("pg_tblspc/99999"), west.backed.copy().folder());
    assertThat(west.run("standby", "start").expect(3).errors()).contains("has tablespaces");
    Files.delete(tablespace);
    west.assertStandby();
    west.run("standby", "detach").expect(0);
    west.insert(4);

    assertThat(west.sql(ROWS)).isEqualTo("1,2,3,4");
    west.backed.archive(west.node);
    assertThat(west.backed.rowsAt(west.node, "latest")).isEqualTo("1,2,3,4");
  }

  /** Each run is killed one step later than the one before, until one ends by itself. */
  @Test
  @Timeout(1800) // Over 20 commands run one after the other.
  void commandsThatAreKilledAfterEachStepAreContinued() throws IOException {
    sites.start("");
    east.insert(2);
    east.run("leave", "--last").expect(0);

    assertThat(killAtEachStep(west, "standby", "promote")).isGreaterThan(8);
    west.insert(3);
    east.follow(east.node, west, "");
    assertThat(killAtEachStep(east, "standby", "start")).isGreaterThan(3);

    east.awaitRows("1,2,3");
    east.run("status").expect(0);
    west.run("status").expect(0);
    assertThat(killAtEachStep(east, "standby", "detach")).isGreaterThan(8);
    east.insert(4);
    east.run("status").expect(0);
  }

  private static int killAtEachStep(Site site, String... command) {
    for (int step = 0; ; step++) {
      ToolResult result = site.nodes.killed(site.node, Moment.AFTER, step, command);
      if (result.exitCode() != 137) {
        result.expect(0);
        return step;
      }
    }
  }
}
