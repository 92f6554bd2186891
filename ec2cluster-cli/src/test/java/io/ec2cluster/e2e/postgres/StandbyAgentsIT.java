package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.beside;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.postgres.TwoSites.Site;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a standby cluster and its source do about a takeover, a disaster and a major upgrade. */
@Tag("ci")
@Timeout(600)
class StandbyAgentsIT {
  private final TwoSites sites = new TwoSites();
  private final Site east = sites.east;
  private final Site west = sites.west;

  StandbyAgentsIT() throws IOException {}

  @AfterEach
  void stopClusters() throws IOException {
    sites.close();
  }

  @Test
  void anOldSiteThatHasStartedWithoutItsRepositoryStopsAtTheMark() throws IOException {
    sites.start("");
    east.nodes.kill(east.node);
    west.run("standby", "promote", ACCEPT).expect(0);
    east.backed.reachArchive(false);
    east.run("init").expect(0);
    ToolRun agent = east.nodes.start(east.node, "agent");
    east.insert(99);

    east.backed.reachArchive(true);

    agent.awaitOutput("was replaced by its standby");
    Eventually.holds(() -> assertThat(east.nodes.isRunning(east.node)).isFalse());
    east.backed.reachArchive(false);
    east.run("init").expect(3);
  }

  @Test
  void afterATakeoverInTheSourceTheStandbyRewindsAndKeepsTheLostWal() throws IOException {
    Node second = east.node(12);
    sites.start(east.stream(east.node, second));
    east.nodes.init(second).expect(0);
    ToolRun agent = west.nodes.start(west.node, "agent");
    east.nodes.sql(second, "ALTER SYSTEM SET primary_conninfo = ''");
    east.nodes.sql(second, "SELECT pg_reload_conf()");
    east.nodes.awaitSql(second, "SELECT count(*) FROM pg_stat_wal_receiver", "0");
    east.sql("SET synchronous_commit = local; INSERT INTO kept VALUES (99)");
    west.awaitRows("1,99");
    east.nodes.kill(east.node);

    east.nodes.run(second, "promote", "--force", ACCEPT).expect(0);
    east.nodes.start(second, "agent");
    east.nodes.sql(second, "INSERT INTO kept VALUES (2)");

    agent.awaitOutput("rewound");
    west.awaitRows("1,2");
    assertThat(beside(west.node, "ec2cluster-lost")).hasSize(1);
    assertThat(beside(west.node, "ec2cluster-old")).isEmpty();
    west.assertStandby();
  }

  @Test
  void afterTheSourcesMajorUpgradeAndDeathTheStandbyIsPromotedAndLeavesItsMark()
      throws IOException {
    for (Node node : List.of(east.node, west.node)) {
      configure(
          node,
          "\npostgres:\n",
          "\npostgres:\n  bin-directory: " + CondaPostgres.EARLIER.bin() + "\n");
    }
    sites.start("");
    west.nodes.stop(west.node);
    east.insert(2);
    east.run(
            "postgres",
            "upgrade-major",
            "--to",
            MajorUpgradeScenario.NEW,
            "--way-back",
            "none",
            ACCEPT)
        .expect(0);
    east.insert(99);
    east.nodes.kill(east.node);

    assertThat(west.run("standby", "promote").expect(3).errors())
        .contains("major upgrade", "standby promote " + ACCEPT);
    assertThat(west.run("standby", "start").expect(3).errors())
        .contains("standby promote " + ACCEPT)
        .doesNotContain("upgrade-major");
    west.run("standby", "promote", ACCEPT).expect(0);
    west.insert(3);

    assertThat(west.sql(ROWS)).isEqualTo("1,2,3");
    west.run("status").expect(0);
    assertThat(east.run("init").expect(3).errors())
        .contains("was replaced by its standby", "only a new standby cluster")
        .doesNotContain("standby start");
  }
}
