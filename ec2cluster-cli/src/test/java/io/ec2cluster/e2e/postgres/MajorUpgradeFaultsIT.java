package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code upgrade-major} refuses, and what it does when it is cut off. */
@Tag("ci")
@Timeout(900)
class MajorUpgradeFaultsIT extends MajorUpgradeScenario {
  private static final String[] ALONE = {"--to", NEW, ACCEPT};
  private static final String REPLACED = "was replaced by its standby drdb";

  /** ANALYZE does not have the search path that the function relies on. */
  private static final String UNANALYSABLE =
      """
      CREATE FUNCTION plain(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1';
      CREATE FUNCTION calling(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN plain($1); END';
      CREATE TABLE odd AS SELECT 1 AS x; CREATE INDEX ON odd (calling(x));
      CREATE TABLE later AS SELECT 1 AS x
      """;

  MajorUpgradeFaultsIT() throws IOException {}

  @Test
  void aDryRunFindsWhatIsInTheWayAndChangesNothing() throws Exception {
    useBackups();
    edit("16MB", "16MB, wal_level: logical");
    start(second, third);
    String started = nodes.sql(first, MaintenanceScenario.STARTED);

    assertRefused(2, "exactly one of");
    assertRefused(2, "expected a later major version", "--to", "13");
    assertRefused(2, "install postgresql-51", "--to", "51");
    assertRefused(
        2,
        "expected the programs of PostgreSQL " + NEW,
        "--to",
        NEW,
        "--bin-directory",
        CondaPostgres.EARLIER.bin().toString());
    assertRefused(2, "[i-12, i-13]", "--to", NEW, "--way-back", "i-99");
    assertThat(upgrade(second, "--to", NEW).expect(3).text("message")).contains("run this on i-11");
    nodes.sql(first, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
    assertRefused(3, "does not keep the slot feed", "--to", NEW);
    nodes.sql(first, "SELECT pg_drop_replication_slot('feed')");
    nodes.sql(first, "CREATE TABLE odd (x regproc)");
    assertRefused(3, "public.odd.x", "--to", NEW);
    nodes.sql(
        first,
        "DROP TABLE odd; CREATE EXTENSION citext; UPDATE pg_extension SET extname = 'rare' WHERE extname = 'citext'");
    assertRefused(3, "lacks the extensions [rare]", "--to", NEW);
    nodes.sql(first, "DROP EXTENSION rare; CREATE VIEW saving AS SELECT pg_is_in_backup()");
    assertRefused(3, "Name: saving; Type: VIEW", "--to", NEW);
    nodes.sql(first, "DROP VIEW saving");
    if (System.getProperty("user.name").equals("root")) {
      assertRefused(2, "belong to root", "--to", NEW, "--bin-directory", first.data().toString());
    }
    Path mark = markAsReplaced();
    assertRefused(3, REPLACED, "--to", NEW);
    Files.delete(mark);
    upgrade(first, "--to", NEW, "--dry-run").expect(0);
    nodes.stop(third);
    assertRefused(3, "on i-13: expected a running replica", "--to", NEW);

    assertThat(nodes.sql(first, MaintenanceScenario.STARTED)).isEqualTo(started);
    assertThat(List.of(first, second, third))
        .flatMap(node -> BackedUpNodes.beside(node, "upgrade"))
        .isEmpty();
  }

  private Path oldArchive() {
    return nodes.folder().resolve("backups/archive/maindb/%s-1".formatted(OLD));
  }

  private Path markAsReplaced() throws IOException {
    return Files.writeString(oldArchive().resolve("ec2cluster.replaced"), "drdb\n");
  }

  @Test
  void aSiteThatIsReplacedDuringPgUpgradeKeepsItsVersionAndLaterItsOldBackupsExpire()
      throws Exception {
    useBackups();
    start();
    nodes.run(first, "backup", "now").expect(0);

    ToolRun run = nodes.start(first, command(ALONE)).awaitOutput("done: release the role");
    markAsReplaced();

    assertThat(run.await().text("message")).contains(REPLACED);
    assertThat(nodes.isRunning(first)).isFalse();
    assertThat(versionOfFiles(first)).isEqualTo(OLD);

    nodes.run(first, "standby", "detach", "--force").expect(0);
    nodes.init(first).expect(0);
    upgrade(first, ALONE).expect(0);
    assertThat(oldArchive()).exists();
    edit("backup: {", "backup: {every: 1s, keep: 1s, ");
    // pgBackRest's own retention counts whole days, and is off once a backup is kept.
    nodes.run(first, "backup", "now", "--keep").expect(0);
    nodes.run(first, "backup", "now").expect(0);

    assertThat(oldArchive()).doesNotExist();
    nodes.run(first, "backup", "verify").expect(0);
    assertThat(nodes.sql(first, VERSION) + " " + nodes.sql(first, ROWS)).isEqualTo(NEW + " 1");
  }

  private void assertRefused(int code, String why, String... options) {
    assertThat(upgrade(first, ObjectArrays.concat(options, "--dry-run")).expect(code).toString())
        .contains(why);
  }

  @Test
  void aLoneNodeWithATablespaceIsKilledOnTheWayAndUndoesOrContinues() throws Exception {
    start();
    assertRefused(3, "no replica can follow", "--to", NEW, "--way-back", "none");
    Path space = Files.createDirectory(nodes.folder().resolve("space"));
    Files.setOwner(space, Files.getOwner(first.data()));
    nodes.sql(first, "CREATE TABLESPACE space LOCATION '" + space + "'");
    nodes.sql(first, "ALTER TABLE kept SET TABLESPACE space");
    nodes.sql(first, "ALTER SYSTEM SET work_mem = '7MB'");
    nodes.sql(first, UNANALYSABLE);
    List<String> steps = upgrade(first, ObjectArrays.concat(ALONE, "--dry-run")).expect(0).steps();

    for (String step :
        List.of("make the new catalogs", "stop postgres", "release the role", "run pg_upgrade")) {
      nodes.killed(first, Moment.AFTER, steps.indexOf(step), command(ALONE)).expect(137);
      upgrade(first, "--undo").expect(0);
      assertThat(nodes.sql(first, VERSION) + " " + nodes.sql(first, ROWS))
          .as(step)
          .isEqualTo(OLD + " 1");
    }
    duringPgUpgrade(ProcessHandle::destroy);
    assertThat(nodes.sql(first, VERSION)).as("after Ctrl-C").isEqualTo(OLD);
    duringPgUpgrade(ProcessHandle::destroyForcibly);
    assertThat(nodes.init(first).expect(3).text("message")).contains("with --undo");
    assertThat(upgrade(first, ALONE).expect(10).errors()).contains("ANALYZE has failed");
    upgrade(first, ALONE).expect(0);

    assertThat(nodes.sql(first, VERSION) + " " + nodes.sql(first, ROWS)).isEqualTo(NEW + " 1");
    assertThat(nodes.sql(first, "SHOW work_mem")).isEqualTo("7MB");
    assertThat(nodes.sql(first, "SELECT tablename FROM pg_stats WHERE schemaname = 'public'"))
        .contains("kept", "later");
    assertThat(space.toFile().list()).singleElement().asString().startsWith("PG_" + NEW);
    assertThat(BackedUpNodes.beside(first, "upgrade")).isEmpty();
  }

  private void duringPgUpgrade(Consumer<ProcessHandle> end) {
    ToolRun run = nodes.start(first, command(ALONE)).awaitOutput("done: release the role");
    Path working = first.folder().resolve("data.ec2cluster-upgrade/new/postmaster.pid");
    Eventually.holds(() -> assertThat(working).exists());
    end.accept(run.process().toHandle());
    assertThat(run.await().exitCode()).isNotZero();
  }

  @Test
  void nobodyTakesOverFromAKilledUpgradeAndItsRepetitionConnectsTheReplica() throws Exception {
    edit("failover: automatic", "failover: automatic\nsynchronous: {strict: true}");
    for (Node node : List.of(first, second, third)) {
      nodes.init(node).expect(0);
      startAgent(node);
    }
    awaitCandidates(first, 2);
    nodes.sql(first, SqlWriter.PREPARATION);

    killAfter("record the new version", "--to", NEW);
    agentOf(first).process().destroyForcibly();
    // Longer than a takeover would need.
    nodes.sql(second, "SELECT pg_sleep(15)");
    assertThat(List.of(second, third)).noneMatch(nodes::isPrimary);
    startAgent(first);
    SqlWriter writer = nodes.writerByName();
    try (writer) {
      upgrade(first, "--to", NEW).expect(0);
      writer.awaitProgress();
    }

    Eventually.holds(() -> assertHasAll(second, writer));
    assertThat(versionOfFiles(third)).isEqualTo(OLD);
  }

  @Test
  void theWayBackIsTakenAfterTheUpgradeWasKilledBeforeTheStart() throws Exception {
    start(second);
    killAfter("record the new version", "--to", NEW, "--way-back", second.id(), ACCEPT);

    List<String> back = upgrade(second, "--undo", ACCEPT, "--dry-run").expect(0).steps();
    nodes
        .killed(
            second, Moment.AFTER, back.indexOf("record the old version"), command("--undo", ACCEPT))
        .expect(137);
    upgrade(second, "--undo", ACCEPT).expect(0);

    nodes.assertReplicates(second, List.of(first));
    assertThat(nodes.sql(first, VERSION) + " " + nodes.sql(first, ROWS)).isEqualTo(OLD + " 1");
  }

  @Test
  void aLogicalSlotIsKeptAndThePoolerHoldsItsClients() throws Exception {
    int port = LoopbackPorts.free();
    Files.writeString(
        Files.createDirectories(nodes.folder().resolve("cloud/ssm")).resolve("password"),
        "of-everybody");
    edit(
        CondaPostgres.EARLIER.bin().toString(),
        CondaPostgres.RECENT.bin()
            + "\n  pooler: true\n  pooler-port: "
            + port
            + "\n  password: ssm:/password\n  hba: ['host all writer 127.0.0.0/8 scram-sha-256']");
    edit("16MB", "16MB, wal_level: logical");
    start(second);
    String[] options = {
      "--to",
      CondaPostgres.LATEST.version(),
      "--bin-directory",
      CondaPostgres.LATEST.bin().toString()
    };
    nodes.sql(first, "CREATE EXTENSION ltree; CREATE TABLE tree (path ltree)");
    nodes.sql(first, "CREATE INDEX paths ON tree USING gist (path)");
    assertRefused(3, "public.paths in the database postgres", options);
    nodes.sql(first, "DROP INDEX paths");
    nodes.sql(first, "SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
    nodes.sql(first, "INSERT INTO kept VALUES (2)");

    assertThat(upgrade(first, options).expect(5).text("message"))
        .contains("\"feed\" has not consumed");
    assertThat(nodes.sql(first, VERSION)).isEqualTo(CondaPostgres.RECENT.version());
    // The agent commits once when the replica is back, which the slot's reader has to get too.
    awaitCandidates(first, 1);
    nodes.sql(first, "SELECT count(*) FROM pg_logical_slot_get_changes('feed', NULL, NULL)");
    String url =
        "jdbc:postgresql://%s:%d/postgres?user=writer&password=writer&preferQueryMode=simple"
            .formatted(second.address(), port);
    try (Connection client = DriverManager.getConnection(url);
        Statement statement = client.createStatement()) {
      ToolRun run = nodes.start(first, command(options)).awaitOutput("done: release the role");
      statement.execute("INSERT INTO written VALUES ('pooled', 1)");
      run.await().expect(0);
    }

    assertThat(nodes.sql(second, VERSION)).isEqualTo(CondaPostgres.LATEST.version());
    assertThat(nodes.sql(second, "SELECT slot_name FROM pg_replication_slots")).isEmpty();
    assertThat(nodes.sql(first, "SELECT data FROM pg_logical_slot_get_changes('feed', NULL, NULL)"))
        .contains("'pooled'");
    assertThat(agentOf(first).errors()).content().doesNotContain("the agent resumes the clients");
    awaitCandidates(first, 1);
  }
}
