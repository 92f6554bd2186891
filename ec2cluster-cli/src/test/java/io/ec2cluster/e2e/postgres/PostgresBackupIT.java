package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.beside;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.permit;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups to a folder with the real pgBackRest, and restores by the shipped command. */
@Tag("ci")
@Timeout(600)
class PostgresBackupIT {
  private final BackedUpNodes backed = new BackedUpNodes("");
  private final PostgresNodes nodes = backed.nodes;
  private final Path repository = backed.repository;
  private final Node first;
  private final Node second;

  PostgresBackupIT() throws IOException {
    first = nodes.node(11);
    second = nodes.node(12);
  }

  @AfterEach
  void stopCluster() throws IOException {
    backed.close();
  }

  @Test
  void olderDataNeverGetsTheRoleAfterARestore() throws IOException {
    backed.found(first);
    nodes.init(second).expect(0);
    String time = backed.write(first, 2);
    backed.write(first, 3);
    nodes.awaitSql(second, ROWS, "1,2,3");

    assertThat(backed.restore(second, time, ACCEPT).expect(3).errors()).contains("run this there");
    assertThat(backed.restore(first, time).expect(3).errors())
        .contains("all changes after", ACCEPT);
    assertThat(backed.restore(first, "2026-01-31 12:00:00", ACCEPT).expect(2).errors())
        .contains("with its zone");
    assertThat(backed.restore(first, "2001-01-01T00:00:00Z", ACCEPT).expect(2).errors())
        .contains("or a time from");
    backed.restore(first, "2999-01-01T00:00:00Z", ACCEPT).expect(2);
    backed.restore(first, time, ACCEPT, "--dry-run").expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3");

    assertThat(backed.restore(first, time, ACCEPT, "--verbose").expect(0).errors())
        .as("the data is on disk before the old data is given up")
        .containsSubsequence("--sync-only", "done: fetch the data");
    assertThat(nodes.sql(first, "SHOW wal_recycle")).isEqualTo("on");
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
    assertThat(beside(first, "ec2cluster-old")).hasSize(1);
    assertThat(backed.ids(first)).hasSize(2);

    nodes.kill(first);
    assertThat(nodes.run(second, "promote", "--force").expect(3).errors())
        .contains("data from before the restore");

    nodes.stop(second);
    nodes.run(second, "promote", "--force").expect(3);

    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.awaitSql(second, ROWS, "1,2");
    nodes.kill(first);
    nodes.run(second, "promote").expect(0);
  }

  @Test
  void aTimeThatAnEarlierRestoreHasDiscardedComesBack() {
    backed.found(first);
    String early = backed.write(first, 2);
    String late = backed.write(first, 3);
    backed.write(first, 4);
    backed.restore(first, early, ACCEPT).expect(0);
    backed.write(first, 5);

    backed.restore(first, late, ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3");

    backed.write(first, 6);
    backed.restore(first, "latest", ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3,6");
  }

  static List<String> stepsOfARestore() {
    return Sample.oneOf(
        List.of(
            "shut out older data",
            "stop postgres",
            "start the restored primary",
            "put the restored data in place"));
  }

  @ParameterizedTest
  @MethodSource("stepsOfARestore")
  void aKilledRestoreIsFinishedByTheSameCommand(String step) {
    backed.found(first);
    nodes.init(second).expect(0);
    String time = backed.write(first, 2);
    backed.write(first, 3);
    int number = backed.restore(first, time, ACCEPT, "--dry-run").expect(0).steps().indexOf(step);
    assertThat(number).isPositive();
    boolean serves = step.startsWith("start");

    // The steps of init count too, so the last one is told by the step that follows it.
    ToolResult killed =
        serves
            ? killedWhileBackingUp(time)
            : nodes.killed(first, Moment.AFTER, number, "restore", "--to", time, ACCEPT);
    killed.expect(137);

    if (!step.startsWith("stop")) {
      assertThat(nodes.run(second, "promote", "--force").expect(3).errors())
          .contains("data from before the restore");
    }
    if (step.startsWith("shut")) {
      assertThat(nodes.init(first).expect(3).errors()).contains("has begun a restore");
      assertThat(nodes.status(second).expect(11).output()).contains("or on another node");
    }
    if (serves) {
      backed.write(first, 4);
    }
    backed.restore(first, time, ACCEPT).expect(0);
    nodes.run(second, "rejoin").expect(0);
    nodes.awaitSql(second, ROWS, serves ? "1,2,4" : "1,2");
    assertThat(beside(first, "ec2cluster-old")).hasSize(1);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
    assertThat(backed.ids(first)).hasSize(2);
  }

  private ToolResult killedWhileBackingUp(String time) {
    ToolRun run =
        nodes.start(first, "restore", "--to", time, ACCEPT).awaitOutput("taking a backup");
    run.process().destroyForcibly();
    return run.await();
  }

  @Test
  void newNodesNeverFoundAnEmptyClusterOverBackups() throws IOException {
    backed.found(first);
    backed.write(first, 2);
    backed.archive(first);
    nodes.kill(first);
    assertThat(nodes.init(second).expect(3).errors()).contains("ec2cluster restore --to latest");

    Files.delete(nodes.zoneFile());
    Files.delete(nodes.zoneFile().resolveSibling("example.com.written"));
    assertThat(nodes.init(second).expect(3).errors()).contains("ec2cluster restore --to latest");
    permit(repository.resolve("backup"), "---------");
    nodes.init(second).expect(5);
    permit(repository.resolve("backup"), "rwxr-x---");
    assertThat(nodes.run(second, "--cluster", "other", "init").expect(3).errors())
        .contains("a location of its own");
    assertThat(second.data()).doesNotExist();

    backed.restore(second, "latest").expect(0);
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2");

    assertThat(nodes.run(first, "promote", "--force").expect(3).errors())
        .contains("data from before the restore");
    nodes.run(first, "rejoin").expect(0);
    nodes.assertReplicates(second, List.of(first));
  }

  @Test
  void aReplicaThatWasPromotedByHandMisleadsNoRestoreAndNoReplica() throws IOException {
    backed.found(first);
    nodes.init(second).expect(0);
    nodes.sql(second, "SELECT pg_promote()");
    nodes.awaitSql(second, "SELECT archived_count > 0 FROM pg_stat_archiver", "t");
    nodes.kill(second);
    backed.write(first, 2);
    backed.archive(first);

    Node third = nodes.node(13);
    nodes.init(third).expect(0);
    nodes.awaitSql(third, ROWS, "1,2");
    backed.restore(first, "latest", ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
  }

  @Test
  void aNewClusterOnlyReadsTheBackupsThatItStartsFrom() throws IOException {
    backed.found(first);
    nodes.sql(first, "ALTER SYSTEM SET archive_command = 'cp %p /of/the/original'");
    nodes.run(first, "backup", "now").expect(0);
    nodes.sql(first, "ALTER SYSTEM RESET archive_command");
    backed.write(first, 2);
    backed.archive(first);
    nodes.stop(first);
    assertThat(nodes.run(first, "backup", "verify").expect(0).output())
        .contains("every table was read");
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
    List<Path> files = backed.files();

    Path own = Files.createDirectory(nodes.folder().resolve("own"));
    permit(own, "rwxrwxrwx");
    configure(second, "{to: " + repository, "{to: %s, from: %s".formatted(own, repository));
    assertThat(nodes.run(second, "--cluster", "copy", "init").expect(3).errors())
        .contains("restore --to latest");
    nodes.run(second, "--cluster", "copy", "restore", "--to", "latest").expect(0);
    backed.write(second, 3);
    backed.archive(second);
    assertThat(nodes.run(second, "--cluster", "copy", "backup", "verify").expect(0).output())
        .contains("every table was read");
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2,3");
    assertThat(backed.files()).isEqualTo(files);

    backed.damageBackup();
    nodes.run(first, "backup", "verify").expect(5);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
  }

  @Test
  void aFailingArchiveIsReportedAndItsGapIsClosed() throws IOException {
    backed.found(first);
    nodes.init(second).expect(0);
    assertThat(nodes.run(first, "doctor").output()).contains("can be read and written");
    assertThat(nodes.status(first).expect(0).output()).containsPattern("\"lastBackup\" : \"2");
    permit(repository.resolve("archive"), "---------");
    for (int row = 2; row <= 4; row++) {
      backed.write(first, row);
      nodes.sql(first, "SELECT pg_switch_wal()");
    }
    String time = backed.write(first, 5);
    nodes.awaitSql(first, "SELECT failed_count > 0 FROM pg_stat_archiver", "t");
    assertThat(nodes.status(first).expect(10).output())
        .contains("fails, and the WAL fills the disk");
    nodes.awaitSql(second, ROWS, "1,2,3,4,5");
    nodes.kill(first);
    permit(repository.resolve("archive"), "rwxr-x---");
    nodes.run(second, "promote").expect(0);
    backed.write(second, 6);
    backed.archive(second);

    assertThat(nodes.run(second, "backup", "list").expect(10).output()).contains("has a hole");
    assertThat(nodes.run(second, "backup", "verify").expect(5).errors()).contains("has a hole");
    assertThat(backed.restore(second, time, ACCEPT).expect(3).errors())
        .contains("has a hole before that");
    assertThat(backed.restore(second, "latest", ACCEPT).expect(5).errors()).contains("has a hole");
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2,3,4,5,6");

    assertThat(nodes.run(first, "rejoin").expect(0).output()).contains("archived the WAL files");
    backed.restore(second, time, ACCEPT).expect(0);
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2,3,4,5");
  }

  @Test
  void agentsTakeBackupsAndBringReplicasBack() throws IOException {
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.sql(first, "CREATE TABLE kept AS SELECT 1 AS x");
    nodes.start(first, "agent").awaitOutput("F is in " + repository);
    ToolRun agent = nodes.start(second, "agent").awaitOutput("listening at");
    ToolRun successor = nodes.start(second, "promote", "--await-offer", "2m");
    nodes.run(first, "handover").expect(0);
    successor.await().expect(0);
    agent.awaitOutput("I is in " + repository);
    String time = backed.write(second, 2);
    backed.write(second, 3);

    backed.restore(second, time, ACCEPT).expect(0);

    nodes.awaitSuccess(second, "status");
    nodes.assertReplicates(second, List.of(first));
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
  }

  @Test
  void settingsThatCannotWorkAreRefused() throws IOException {
    configure(first, "shared_buffers: 16MB", "archive_command: \"cp %p /archive\"");
    assertThat(nodes.init(first).expect(2).errors()).contains("archive_command of your own");
    assertThat(first.data()).doesNotExist();

    configure(second, "to: " + repository, "to: " + repository + "/unmounted");
    assertThat(nodes.init(second).expect(5).errors()).contains("is missing");
    configure(second, "to: " + repository + "/unmounted", "to: backups");
    assertThat(nodes.init(second).expect(2).errors()).contains("or an absolute path");

    Node third = nodes.node(13);
    configure(third, "to: " + repository, "options: {start-fast: perhaps}, to: " + repository);
    assertThat(nodes.init(third).expect(2).errors()).contains("backup.options", "start-fast");
    configure(third, "start-fast: perhaps", "compres-level: 1");
    assertThat(nodes.init(third).expect(2).errors()).contains("backup.options", "compres-level");
    configure(third, "compres-level: 1", "start-fast: true");
    backed.found(third);
  }

  @Test
  void aRepositoryThatWasHalfPreparedIsFinished() throws IOException {
    configure(first, "shared_buffers: 16MB", "archive_timeout: \"0\"");
    nodes.init(first).expect(0);
    Files.delete(repository.resolve("backup/maindb/backup.info"));
    Files.delete(repository.resolve("backup/maindb/backup.info.copy"));
    backed.archive(first);
    nodes.run(first, "backup", "now").expect(0);

    Files.delete(repository.resolve("backup/maindb/backup.info"));
    Files.delete(repository.resolve("backup/maindb/backup.info.copy"));
    assertThat(nodes.run(first, "backup", "now").expect(5).errors()).contains("cannot be read");
    OwnedFiles.deleteTree(repository.resolve("backup"));
    assertThat(nodes.run(first, "backup", "now").expect(3).errors()).contains("no list of backups");
  }

  @Test
  void aRestoreThatFailsLeavesThePrimaryServing() throws IOException {
    backed.found(first);
    backed.write(first, 2);
    backed.damageBackup();

    backed.restore(first, "latest", ACCEPT).expect(5);

    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
    nodes.status(first).expect(0);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
  }

  @Test
  void aSilentRepositoryDoesNotHoldAPromotion() throws IOException, InterruptedException {
    backed.found(first);
    nodes.init(second).expect(0);
    nodes.kill(first);
    // Whoever opens a pipe waits for its other end.
    Path info = repository.resolve("archive/maindb/archive.info");
    Files.delete(info);
    assertThat(new ProcessBuilder("mkfifo", "-m", "644", info.toString()).start().waitFor())
        .isZero();
    try {
      nodes.run(second, "promote").expect(0);
      assertThat(second.folder().resolve("data.ec2cluster-pgbackrest/silent")).exists();
    } finally {
      nodes.kill(second);
    }
  }
}
