package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups to a folder with the real pgBackRest, and restores by the shipped command. */
@Tag("ci")
@Timeout(600)
class PostgresBackupIT {
  private static final String ROWS = "SELECT string_agg(x::text, ',' ORDER BY x) FROM kept";
  private static final String ACCEPT = "--accept-data-loss";

  private final int agentPort = LoopbackPorts.free();
  private final PostgresNodes nodes;
  private final Path repository;
  private final Node first;
  private final Node second;

  PostgresBackupIT() throws IOException {
    nodes =
        new PostgresNodes(
            BackEnd.local()
                .with(
                    "",
                    "backup: {to: FOLDER/backups}\nagent: {listen: \"127.0.0.NUMBER:%d\"}"
                        .formatted(agentPort)));
    repository = Files.createDirectory(nodes.folder().resolve("backups"));
    permit(repository, "rwxrwxrwx");
    first = nodes.node(11);
    second = nodes.node(12);
  }

  @AfterEach
  void stopCluster() throws IOException {
    nodes.close();
  }

  @Test
  void olderDataNeverGetsTheRoleAfterARestore() throws IOException {
    found();
    nodes.init(second).expect(0);
    String time = write(first, 2);
    write(first, 3);
    nodes.awaitSql(second, ROWS, "1,2,3");

    assertThat(restore(second, time, ACCEPT).expect(3).errors()).contains("run this there");
    assertThat(restore(first, time).expect(3).errors()).contains("all changes after", ACCEPT);
    assertThat(restore(first, "2026-01-31 12:00:00", ACCEPT).expect(2).errors())
        .contains("with its zone");
    assertThat(restore(first, "2001-01-01T00:00:00Z", ACCEPT).expect(2).errors())
        .contains("or a time from");
    restore(first, "2999-01-01T00:00:00Z", ACCEPT).expect(2);
    restore(first, time, ACCEPT, "--dry-run").expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3");

    restore(first, time, ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
    assertThat(beside(first, "ec2cluster-old")).hasSize(1);
    assertThat(backups(first)).isEqualTo(2);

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
  @Tag("full")
  void aTimeThatAnEarlierRestoreHasDiscardedComesBack() {
    found();
    String early = write(first, 2);
    String late = write(first, 3);
    write(first, 4);
    restore(first, early, ACCEPT).expect(0);
    write(first, 5);

    restore(first, late, ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3");

    write(first, 6);
    restore(first, "latest", ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3,6");
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(
      strings = {
        "stop postgres",
        "shut out older data",
        "put the restored data in place",
        "start the restored primary"
      })
  void aKilledRestoreIsFinishedByTheSameCommand(String step) {
    found();
    nodes.init(second).expect(0);
    String time = write(first, 2);
    write(first, 3);
    int number = restore(first, time, ACCEPT, "--dry-run").expect(0).steps().indexOf(step);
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
    }
    if (serves) {
      write(first, 4);
    }
    restore(first, time, ACCEPT).expect(0);
    nodes.run(second, "rejoin").expect(0);
    nodes.awaitSql(second, ROWS, serves ? "1,2,4" : "1,2");
    assertThat(beside(first, "ec2cluster-old")).hasSize(1);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
    assertThat(backups(first)).isEqualTo(2);
  }

  private ToolResult killedWhileBackingUp(String time) {
    ToolRun run =
        nodes.start(first, "restore", "--to", time, ACCEPT).awaitOutput("taking a backup");
    run.process().destroyForcibly();
    return run.await();
  }

  @Test
  void newNodesNeverFoundAnEmptyClusterOverBackups() throws IOException {
    found();
    write(first, 2);
    archive(first);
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

    restore(second, "latest").expect(0);
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2");

    assertThat(nodes.run(first, "promote", "--force").expect(3).errors())
        .contains("data from before the restore");
    nodes.run(first, "rejoin").expect(0);
    nodes.assertReplicates(second, List.of(first));
  }

  @Test
  @Tag("full")
  void aReplicaThatWasPromotedByHandMisleadsNoRestoreAndNoReplica() throws IOException {
    found();
    nodes.init(second).expect(0);
    nodes.sql(second, "SELECT pg_promote()");
    nodes.awaitSql(second, "SELECT archived_count > 0 FROM pg_stat_archiver", "t");
    nodes.kill(second);
    write(first, 2);
    archive(first);

    Node third = nodes.node(13);
    nodes.init(third).expect(0);
    nodes.awaitSql(third, ROWS, "1,2");
    restore(first, "latest", ACCEPT).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
  }

  @Test
  @Tag("full")
  void verifyAndANewClusterOnlyReadTheBackups() throws IOException {
    found();
    write(first, 2);
    archive(first);
    nodes.stop(first);
    List<Path> files = files();
    assertThat(nodes.run(first, "backup", "verify").expect(0).output())
        .contains("was restored and read");
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();

    Path own = Files.createDirectory(nodes.folder().resolve("own"));
    permit(own, "rwxrwxrwx");
    configure(second, "{to: " + repository, "{to: %s, from: %s".formatted(own, repository));
    assertThat(nodes.run(second, "--cluster", "copy", "init").expect(3).errors())
        .contains("restore --to latest");
    nodes.run(second, "--cluster", "copy", "restore", "--to", "latest").expect(0);
    write(second, 3);
    archive(second);
    assertThat(nodes.run(second, "--cluster", "copy", "backup", "verify").expect(0).output())
        .contains("was restored and read");
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2,3");
    assertThat(files()).isEqualTo(files);

    damageBackup();
    nodes.run(first, "backup", "verify").expect(5);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
  }

  @Test
  @Tag("full")
  void aFailingArchiveIsReportedAndItsGapIsClosed() throws IOException {
    found();
    nodes.init(second).expect(0);
    assertThat(nodes.run(first, "doctor").output()).contains("can be read, written and pruned");
    assertThat(nodes.status(first).expect(0).output()).containsPattern("\"lastBackup\" : \"2");
    permit(repository.resolve("archive"), "---------");
    for (int row = 2; row <= 4; row++) {
      write(first, row);
      nodes.sql(first, "SELECT pg_switch_wal()");
    }
    String time = write(first, 5);
    nodes.awaitSql(first, "SELECT failed_count > 0 FROM pg_stat_archiver", "t");
    assertThat(nodes.status(first).expect(10).output())
        .contains("fails, and the log fills the disk");
    nodes.awaitSql(second, ROWS, "1,2,3,4,5");
    nodes.kill(first);
    permit(repository.resolve("archive"), "rwxr-x---");
    nodes.run(second, "promote").expect(0);
    write(second, 6);
    archive(second);

    assertThat(nodes.run(second, "backup", "verify").expect(5).errors()).contains("has a hole");
    assertThat(restore(second, time, ACCEPT).expect(3).errors()).contains("has a hole before that");
    assertThat(restore(second, "latest", ACCEPT).expect(5).errors()).contains("has a hole");
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2,3,4,5,6");

    assertThat(nodes.run(first, "rejoin").expect(0).output()).contains("archived the log files");
    restore(second, time, ACCEPT).expect(0);
    assertThat(nodes.sql(second, ROWS)).isEqualTo("1,2,3,4,5");
  }

  @Test
  @Tag("full")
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
    String time = write(second, 2);
    write(second, 3);

    restore(second, time, ACCEPT).expect(0);

    nodes.awaitSuccess(second, "status");
    nodes.assertReplicates(second, List.of(first));
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
  }

  @Test
  @Tag("full")
  void settingsThatCannotWorkAreRefused() throws IOException {
    configure(first, "shared_buffers: 16MB", "archive_command: \"cp %p /archive\"");
    assertThat(nodes.init(first).expect(2).errors()).contains("archive_command of your own");
    assertThat(first.data()).doesNotExist();

    configure(second, "to: " + repository, "to: " + repository + "/unmounted");
    assertThat(nodes.init(second).expect(5).errors()).contains("is missing");
    configure(second, "to: " + repository + "/unmounted", "to: backups");
    assertThat(nodes.init(second).expect(2).errors()).contains("or an absolute path");
  }

  @Test
  @Tag("full")
  void aRepositoryThatWasHalfPreparedIsFinished() throws IOException {
    configure(first, "shared_buffers: 16MB", "archive_timeout: \"0\"");
    nodes.init(first).expect(0);
    Files.delete(repository.resolve("backup/maindb/backup.info"));
    Files.delete(repository.resolve("backup/maindb/backup.info.copy"));
    nodes.run(first, "backup", "now").expect(0);

    Files.delete(repository.resolve("backup/maindb/backup.info"));
    Files.delete(repository.resolve("backup/maindb/backup.info.copy"));
    assertThat(nodes.run(first, "backup", "now").expect(5).errors()).contains("cannot be read");
  }

  @Test
  @Tag("full")
  void aRestoreThatFailsLeavesThePrimaryServing() throws IOException {
    found();
    write(first, 2);
    damageBackup();

    restore(first, "latest", ACCEPT).expect(5);

    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
    nodes.status(first).expect(0);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();
  }

  @Test
  @Tag("full")
  void aSilentRepositoryDoesNotHoldAPromotion() throws IOException, InterruptedException {
    found();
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

  private void damageBackup() throws IOException {
    Path bundle =
        files().stream().filter(file -> file.endsWith("bundle/1")).findFirst().orElseThrow();
    Files.write(bundle, new byte[(int) Files.size(bundle)]);
  }

  /** A primary with the row 1, and a backup of it. */
  private void found() {
    nodes.init(first).expect(0);
    nodes.sql(first, "CREATE TABLE kept AS SELECT 1 AS x");
    nodes.run(first, "backup", "list").expect(10);
    nodes.run(first, "backup", "now").expect(0);
  }

  /** Writes a row, and returns a time after it that also lies after the last backup's second. */
  private String write(Node node, int row) {
    nodes.sql(node, "INSERT INTO kept VALUES (%d)".formatted(row));
    return nodes.sql(node, "SELECT clock_timestamp() FROM pg_sleep(1)");
  }

  private void archive(Node node) {
    String file = nodes.sql(node, "SELECT pg_walfile_name(pg_switch_wal())");
    nodes.awaitSql(node, "SELECT last_archived_wal FROM pg_stat_archiver", file);
  }

  private ToolResult restore(Node node, String to, String... more) {
    return nodes.run(
        node,
        Stream.concat(Stream.of("restore", "--to", to), Stream.of(more)).toArray(String[]::new));
  }

  private long backups(Node node) {
    return nodes
        .run(node, "backup", "list")
        .expect(0)
        .output()
        .lines()
        .filter(line -> line.contains("\"kind\""))
        .count();
  }

  private static List<String> beside(Node node, String mark) {
    return Stream.of(node.folder().toFile().list()).filter(name -> name.contains(mark)).toList();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(repository)) {
      return files.sorted().toList();
    }
  }

  private static void configure(Node node, String old, String replacement) throws IOException {
    Path file = node.folder().resolve("config.yaml");
    Files.writeString(file, Files.readString(file).replace(old, replacement));
  }

  private static void permit(Path folder, String mode) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(mode));
  }
}
