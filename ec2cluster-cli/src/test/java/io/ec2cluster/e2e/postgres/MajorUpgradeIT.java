package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * {@code upgrade-major} on three nodes. {@code -Dec2cluster.test.megabytes} adds data to measure
 * with.
 */
@Tag("ci")
@Timeout(900)
class MajorUpgradeIT extends MajorUpgradeScenario {
  private static final String ALONE = "commits are confirmed without";

  MajorUpgradeIT() throws IOException {}

  @Test
  void threeNodesUpgradeUnderWritesSurviveATakeoverAndRestoreAnEarlierBackup() throws Exception {
    useBackups();
    start(second, third);
    nodes.sql(
        first,
        "CREATE TABLE ballast AS SELECT n, repeat('x', 990) FROM generate_series(1, %d * 896) n"
            .formatted(Integer.getInteger("ec2cluster.test.megabytes", 1)));
    nodes.run(first, "backup", "now").expect(0);
    nodes.sql(first, "INSERT INTO kept VALUES (2)");
    String before = nodes.sql(first, "SELECT clock_timestamp() FROM pg_sleep(1)");
    nodes.sql(first, "INSERT INTO kept VALUES (3)");

    nodes.assertReplicates(first, List.of(second, third));
    List<Object> inodes = List.of(inodeOf(first, "ballast"), inodeOf(second, "ballast"));
    int logged = Files.readString(agentOf(first).errors()).length();
    SqlWriter writer = nodes.writerByName();
    try (writer) {
      writer.awaitProgress();
      ToolResult upgraded = upgrade(first, "--to", NEW).expect(0);
      writer.awaitProgress();
      System.out.println(upgraded.errors());
      System.out.printf(
          "%s without writes, for %s, at load %s%n",
          writer.longestBreak(),
          nodes.sql(first, "SELECT pg_size_pretty(pg_database_size('postgres'))"),
          Files.readString(Path.of("/proc/loadavg")));
      assertThat(upgraded.errors())
          .contains("i-12 will follow at once", "i-13 stays stopped", "create a new standby");
    }

    assertThat(List.of(inodeOf(first, "ballast"), inodeOf(second, "ballast")))
        .as("no row is copied")
        .isEqualTo(inodes);
    assertThat(Files.readString(agentOf(first).errors()).substring(logged)).doesNotContain(ALONE);
    assertThat(List.of(first, second)).map(node -> nodes.sql(node, VERSION)).containsOnly(NEW);
    assertThat(nodes.sql(first, "SELECT count(*) FROM pg_stats WHERE tablename = 'ballast'"))
        .isEqualTo("2");
    assertThat(nodes.startWithText(second, "lease", "show").await().output())
        .contains("\nversion       " + NEW + "\n");
    assertThat(nodes.startWithText(second, "node", "major-version").await().output())
        .isEqualTo(NEW + "\n");
    assertThat(nodes.isRunning(third)).isFalse();
    nodes.run(third, "lease", "check", "--start").expect(10);
    assertThat(nodes.status(first).output())
        .contains("replica-kept", "i-13 stays stopped as the way back", "--finish")
        .doesNotContain("server-down");
    assertThat(nodes.sql(first, "SELECT slot_name FROM pg_replication_slots")).isEqualTo("i_12");
    awaitCandidates(first, 1);
    assertThat(nodes.sql(first, "SHOW synchronous_standby_names")).isEqualTo("ANY 1 (\"i-12\")");

    agentOf(first).process().destroyForcibly();
    nodes.kill(first);
    Eventually.holds(() -> assertThat(nodes.primaryAddress()).contains(second.address()));
    assertHasAll(second, writer);
    assertThat(nodes.run(third, "promote", "--force").expect(3).text("message"))
        .contains("nothing overrides this");
    assertThat(nodes.run(third, "rejoin", "--reclone", "--discard").expect(3).text("message"))
        .contains("this node has " + OLD);
    assertThat(upgrade(third, "--to", NEW).expect(3).text("message"))
        .contains("this node is the way back");
    assertThat(versionOfFiles(third)).isEqualTo(OLD);

    nodes.sql(second, "DELETE FROM kept");
    nodes.run(second, "restore", "--to", before, "--table", "kept").expect(0);
    String copy =
        nodes.sql(
            second,
            "SELECT oid::regclass FROM pg_class WHERE relname = 'kept' AND oid <> 'kept'::regclass");
    assertThat(nodes.sql(second, ROWS.replace("kept", copy))).isEqualTo("1,2");
  }

  @Test
  void theWayBackIsEndedAndThenTheWholeClusterIsRestoredToItsEarlierVersion() throws Exception {
    useBackups();
    start(second);
    nodes.run(first, "backup", "now", "--keep").expect(0);
    nodes.sql(first, "INSERT INTO kept VALUES (2)");
    String before = nodes.sql(first, "SELECT clock_timestamp() FROM pg_sleep(1)");
    nodes.sql(first, "INSERT INTO kept VALUES (3)");

    assertThat(upgrade(first, "--to", NEW, "--way-back", second.id()).expect(3).text("message"))
        .contains("no replica can follow", ACCEPT);
    upgrade(first, "--to", NEW, "--way-back", second.id(), ACCEPT).expect(0);
    nodes.run(first, "restart", "--all", "--pending").expect(0);
    assertThat(versionOfFiles(second)).isEqualTo(OLD);
    upgrade(first, "--finish").expect(0);
    assertThat(nodes.sql(second, VERSION)).isEqualTo(NEW);
    assertThat(BackedUpNodes.beside(second, "upgrade")).isEmpty();
    assertThat(BackedUpNodes.beside(second, "old")).isEmpty();
    assertThat(upgrade(second, "--undo", ACCEPT).expect(3).text("message")).contains("no way back");
    nodes.init(third).expect(3);
    upgrade(third, "--to", NEW).expect(0);
    startAgent(third);
    nodes.assertReplicates(first, List.of(second, third));
    nodes.run(second, "backup", "verify").expect(0);
    assertThat(nodes.run(first, "backup", "list").expect(0).output()).contains("\"kept\" : true");

    nodes.run(first, "restore", "--to", before, ACCEPT).expect(0);

    for (Node node : List.of(first, second, third)) {
      Eventually.holds(() -> assertThat(nodes.sql(node, VERSION)).isEqualTo(OLD));
      assertThat(nodes.sql(node, ROWS)).isEqualTo("1,2");
    }
    nodes.run(first, "backup", "verify").expect(0);
  }

  @Test
  void theWayBackIsTakenWhileTheNewVersionServes() throws Exception {
    useBackups();
    start(second, third);
    nodes.run(first, "backup", "now").expect(0);
    upgrade(first, "--to", NEW).expect(0);
    nodes.sql(first, "INSERT INTO kept VALUES (2)");

    assertThat(upgrade(first, "--undo").expect(3).text("message")).contains("the way back is i-13");
    assertThat(upgrade(third, "--undo").expect(3).text("message")).contains(ACCEPT);
    assertThat(nodes.sql(first, VERSION) + " " + nodes.sql(first, ROWS)).isEqualTo(NEW + " 1,2");
    assertThat(nodes.isRunning(third)).isFalse();
    String file = nodes.sql(first, "SELECT pg_relation_filepath('kept')");
    upgrade(third, "--undo", ACCEPT).expect(0);

    for (Node node : List.of(first, second)) {
      Path aside =
          node.folder().resolve(Iterables.getOnlyElement(BackedUpNodes.beside(node, "old")));
      assertThat(aside.resolve("PG_VERSION")).hasContent(NEW);
      assertThat(aside.resolve(file)).as("the commits that were given up").isNotEmptyFile();
    }
    nodes.assertReplicates(third, List.of(first, second));
    assertThat(List.of(first, second, third))
        .map(node -> nodes.sql(node, VERSION) + " " + nodes.sql(node, ROWS))
        .containsOnly(OLD + " 1");
    nodes.run(third, "backup", "verify").expect(0);
    awaitCandidates(third, 2);
  }
}
