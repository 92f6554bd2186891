package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A pair keeps a second copy at every moment of {@code upgrade-major}. */
@Tag("ci")
@Timeout(900)
class MajorUpgradeReplicasIT extends MajorUpgradeScenario {
  private static final String[] UPGRADE = {"--to", NEW};
  private static final String WAITING =
      "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query ~ 'written'";

  private static final String TABLES =
      """
      CREATE EXTENSION amcheck;
      CREATE TABLE spaced (n int PRIMARY KEY USING INDEX TABLESPACE space, t text) TABLESPACE space;
      INSERT INTO spaced SELECT n, repeat(md5(n::text), n) FROM generate_series(1, 5000) n;
      DELETE FROM spaced WHERE n % 5 = 0;
      CREATE UNLOGGED TABLE scratch (n serial PRIMARY KEY); INSERT INTO scratch DEFAULT VALUES;
      SELECT lo_from_bytea(4711, 'large')
      """;

  private static final String CONTENT =
      "SELECT count(*), md5(string_agg(md5(t), '' ORDER BY n)), lo_get(4711), bt_index_check('spaced_pkey', true) FROM spaced";

  MajorUpgradeReplicasIT() throws IOException {}

  @Test
  void theFirstCommitWaitsForTheReplicaWhichTakesOverWithAllItsFiles() throws Exception {
    startWithTablespaces();
    String content = nodes.sql(first, CONTENT);
    nodes.assertReplicates(first, List.of(second));
    Object inode = inodeOf(second, "spaced");
    killAfter("send the new catalogs", UPGRADE);
    upgrade(first, "--undo").expect(0);
    nodes.assertReplicates(first, List.of(second));

    ToolRun run = nodes.start(first, command(UPGRADE)).awaitOutput("done: send the new catalogs");
    agentOf(second).process().destroyForcibly().onExit().join();
    run.awaitOutput("done: start postgres");
    SqlWriter writer = nodes.writerByName();
    try (writer) {
      nodes.awaitSql(first, WAITING, "1");
      // Longer than an agent waits for a replica that is gone.
      nodes.sql(first, "SELECT pg_sleep(8)");
      assertThat(writer.acknowledged()).isEmpty();
      startAgent(second);
      run.await().expect(0);
      writer.awaitProgress();
      assertThat(inodeOf(second, "spaced")).isEqualTo(inode);
      assertThat(nodes.sql(first, "SELECT count(*) FROM scratch")).isEqualTo("1");

      losePrimary();
      Eventually.holds(() -> assertThat(nodes.primaryAddress()).contains(second.address()));
    }

    assertHasAll(second, writer);
    assertThat(nodes.sql(second, VERSION) + nodes.sql(second, CONTENT)).isEqualTo(NEW + content);
    assertThat(nodes.sql(second, "SELECT count(*) FROM scratch")).isEqualTo("0");
    nodes.sql(second, "SET synchronous_commit = local; INSERT INTO scratch DEFAULT VALUES");
    assertOnlyVersionInTablespace(second, NEW);
    assertThat(BackedUpNodes.beside(second, "upgrade")).isEmpty();
  }

  @Test
  void theReplicaIsPromotedIfThePrimaryDiesRightAfterTheNewVersionWasRecorded() throws Exception {
    useBackups();
    start(second);
    killAfter("record the new version", UPGRADE);
    agentOf(first).process().destroyForcibly();

    Eventually.holds(() -> assertThat(nodes.sql(second, VERSION)).isEqualTo(NEW));
    nodes.run(second, "promote").expect(0);

    assertThat(nodes.sql(second, ROWS)).isEqualTo("1");
    startAgent(first);
    upgrade(second, UPGRADE).expect(0);
    upgrade(first, UPGRADE).expect(0);
    nodes.assertReplicates(second, List.of(first));
    assertThat(nodes.sql(first, "SELECT count(*) FROM pg_stats WHERE tablename = 'kept'"))
        .isEqualTo("1");
    nodes.run(second, "backup", "verify").expect(0);
  }

  @Test
  void theReplicaIsPromotedWithEveryCommitIfThePublishedPrimaryDiesBeforeFailoverIsArmed()
      throws Exception {
    start(second);
    ToolRun run = nodes.start(first, command(UPGRADE)).awaitOutput("done: send the new catalogs");
    agentOf(first).process().destroyForcibly().onExit().join();
    run.awaitOutput("done: start the new version").process().destroyForcibly().onExit().join();
    SqlWriter writer = nodes.writerByName();
    try (writer) {
      writer.awaitProgress();
      losePrimary();

      nodes.run(second, "promote").expect(0);
    }

    assertHasAll(second, writer);
    assertThat(nodes.sql(second, VERSION)).isEqualTo(NEW);
  }

  @Test
  void theReplicaIsPromotedWithTheOldVersionIfThePrimaryDiesBeforeThat() {
    start(second);
    killAfter("send the new catalogs", UPGRADE);
    agentOf(first).process().destroyForcibly();

    nodes.run(second, "promote").expect(0);

    upgrade(first, "--undo").expect(0);
    nodes.assertReplicates(second, List.of(first));
    assertThat(nodes.sql(first, VERSION) + " " + nodes.sql(first, ROWS)).isEqualTo(OLD + " 1");
  }

  @Test
  void aReplicaKeepsItsDataAndItsTablespaceUntilItHasACopy() throws Exception {
    startWithTablespaces();
    String content = nodes.sql(first, CONTENT);
    upgrade(first, "--to", NEW, "--way-back", second.id(), ACCEPT).expect(0);
    agentOf(second).process().destroyForcibly().onExit().join();
    // The copy fails at this file, which the server cannot read.
    Path obstacle = Files.createFile(first.data().resolve("obstacle"));
    BackedUpNodes.permit(obstacle, "---------");

    assertThat(upgrade(second, "--finish").expect(5).text("message")).contains("obstacle");

    assertThat(versionOfFiles(second)).isEqualTo(OLD);
    assertOnlyVersionInTablespace(second, OLD);
    assertThat(nodes.sql(first, "SELECT slot_name FROM pg_replication_slots")).isEmpty();

    Files.delete(obstacle);
    upgrade(second, UPGRADE).expect(0);
    assertThat(nodes.sql(second, VERSION) + nodes.sql(second, CONTENT)).isEqualTo(NEW + content);
    assertOnlyVersionInTablespace(second, NEW);
  }

  /** The nodes share a file system, so the replica is given a folder of its own by hand. */
  private void startWithTablespaces() throws IOException {
    start(second);
    nodes.assertReplicates(first, List.of(second));
    for (Node node : List.of(first, second)) {
      Files.setOwner(Files.createDirectory(spaceOf(node)), Files.getOwner(node.data()));
    }
    Path shared = Files.createSymbolicLink(nodes.folder().resolve("space"), spaceOf(first));
    nodes.sql(second, "SELECT pg_wal_replay_pause()");
    nodes.awaitSql(second, "SELECT pg_get_wal_replay_pause_state()", "paused");
    nodes.sql(first, "CREATE TABLESPACE space LOCATION '" + shared + "'");
    pointAtOwnFolder(first);
    Files.delete(shared);
    Files.createSymbolicLink(shared, spaceOf(second));
    nodes.sql(second, "SELECT pg_wal_replay_resume()");
    nodes.awaitSql(second, "SELECT count(*) FROM pg_tablespace", "3");
    pointAtOwnFolder(second);
    nodes.sql(first, TABLES);
    nodes.sql(first, "VACUUM spaced");
  }

  private void pointAtOwnFolder(Node node) throws IOException {
    Path links = node.data().resolve("pg_tblspc");
    Path link = links.resolve(Iterables.getOnlyElement(List.of(links.toFile().list())));
    Files.delete(link);
    Files.createSymbolicLink(link, spaceOf(node));
  }

  private static Path spaceOf(Node node) {
    return node.folder().resolve("space");
  }

  private static void assertOnlyVersionInTablespace(Node node, String version) {
    assertThat(spaceOf(node).toFile().list())
        .singleElement()
        .asString()
        .startsWith("PG_" + version);
  }

  private void losePrimary() {
    agentOf(first).process().destroyForcibly();
    nodes.kill(first);
  }
}
