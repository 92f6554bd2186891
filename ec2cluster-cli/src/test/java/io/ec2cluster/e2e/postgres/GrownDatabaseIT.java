package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.beside;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.Proc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Backups and restores with little room, many tables, tablespaces and much WAL. */
@Tag("ci")
@Timeout(900)
class GrownDatabaseIT {
  private static final String DISCARD = "--discard";

  private final BackedUpNodes backed = new BackedUpNodes("");
  private final PostgresNodes nodes = backed.nodes;
  private final Node first = nodes.node(11);
  private final Node second = nodes.node(12);

  GrownDatabaseIT() throws IOException {}

  @AfterEach
  void stopCluster() throws IOException {
    backed.close();
  }

  @Test
  void dataThatFillsHalfOfItsDiskIsRestoredOnAllNodes() throws Exception {
    assumeTrue(SmallDisk.mount(first, 300), "only root may mount a small disk");
    try {
      nodes.init(first).expect(0);
      nodes.init(second).expect(0);
      // Nearly empty pages take much room and little log.
      nodes.sql(
          first,
          "CREATE TABLE large WITH (fillfactor = 10) AS SELECT repeat('x', 420) FROM generate_series(1, 9000)");
      nodes.sql(first, "CREATE TABLE kept AS SELECT 1 AS x");
      nodes.run(first, "backup", "now").expect(0);
      String time = backed.write(first, 2);
      backed.write(first, 3);

      assertThat(nodes.run(first, "backup", "verify").expect(10).output())
          .contains("only the checksums");
      assertThat(nodes.status(first).expect(0).output())
          .contains("restore-limited", DISCARD, "the last trial only compared checksums")
          .doesNotContain("last verified");
      assertThat(backed.restore(first, time, ACCEPT).expect(3).errors())
          .contains("no room", DISCARD);
      backed.restore(first, time, ACCEPT, DISCARD).expect(0);
      nodes.init(second).expect(0);

      for (Node node : List.of(first, second)) {
        nodes.awaitSql(node, ROWS, "1,2");
        assertThat(beside(node, "data.ec2cluster-"))
            .noneMatch(name -> name.matches(".*-(old|discarded|restore)-.*"));
      }
    } finally {
      SmallDisk.unmount(nodes, first);
    }
  }

  @Test
  void nothingIsDeletedForADamagedBackupOrDamagedWal() throws IOException {
    backed.found(first);
    backed.write(first, 2);
    String segment = backed.archive(first);
    backed.write(first, 3);
    String started = nodes.sql(first, "SELECT pg_postmaster_start_time()");
    assertThat(backed.restore(first, "latest", DISCARD).expect(3).errors())
        .contains("is deleted", ACCEPT);
    backed.restore(first, "latest", DISCARD, "--table", "kept").expect(2);

    Files.writeString(archived(segment).get(0), "damaged");
    assertThat(backed.restore(first, "latest", ACCEPT, DISCARD).expect(5).errors())
        .contains(segment);
    assertThat(nodes.run(first, "backup", "list").expect(10).output()).contains("is damaged");

    // The new backup is whole itself, and builds on the damaged one.
    backed.damageBackup();
    nodes.run(first, "backup", "now").expect(0);
    assertThat(backed.restore(first, "latest", ACCEPT, DISCARD).expect(5).errors())
        .contains("I has failed its check");

    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3");
    assertThat(nodes.sql(first, "SELECT pg_postmaster_start_time()")).isEqualTo(started);
  }

  @Test
  void afterTheDeletionAReplicaCanGoOnOrTheRestoreIsRepeated() {
    backed.found(first);
    nodes.init(second).expect(0);
    backed.write(first, 2);

    killAfterDeletion(first);
    assertThat(nodes.init(first).exitCode()).isNotZero();
    assertThat(nodes.isRunning(first)).isFalse();
    nodes.run(second, "promote", "--force").expect(0);
    nodes.run(first, "rejoin", "--reclone", DISCARD).expect(0);
    backed.write(second, 3);
    nodes.awaitSql(first, ROWS, "1,2,3");

    // Its last row is in no archived file.
    nodes.kill(second);
    killAfterDeletion(second);
    backed.restore(second, "latest", ACCEPT, DISCARD).expect(0);
    nodes.run(first, "rejoin").expect(0);

    nodes.awaitSql(first, ROWS, "1,2,3");
    assertThat(beside(first, "ec2cluster-old")).isEmpty();
  }

  private void killAfterDeletion(Node node) {
    int step =
        backed
            .restore(node, "latest", ACCEPT, DISCARD, "--dry-run")
            .expect(0)
            .steps()
            .indexOf("delete the present data");
    nodes
        .killed(node, Moment.AFTER, step, "restore", "--to", "latest", ACCEPT, DISCARD)
        .expect(137);
    assertThat(node.data().resolve("base")).doesNotExist();
  }

  @Test
  void onlyARestoreThatDiscardsTouchesATablespace() throws IOException {
    backed.found(first);
    Path cold = backed.copy().folder().resolve("cold");
    nodes.sql(first, "COPY (SELECT WHERE false) TO PROGRAM 'mkdir " + cold + "'");
    nodes.sql(first, "CREATE TABLESPACE cold LOCATION '" + cold + "'");
    nodes.sql(first, "ALTER TABLE kept SET TABLESPACE cold");
    String beforeItsBackup = backed.write(first, 2);
    nodes.run(first, "backup", "now").expect(0);
    String time = backed.write(first, 3);
    backed.write(first, 4);
    backed.archive(first);
    nodes.sql(first, "CHECKPOINT");
    Path table = first.data().resolve(nodes.sql(first, "SELECT pg_relation_filepath('kept')"));
    byte[] present = Files.readAllBytes(table);

    assertThat(nodes.status(first).expect(0).output()).contains("restore-limited", "tablespaces");
    assertThat(nodes.run(first, "backup", "verify").expect(0).output())
        .contains("every table was read");
    assertThat(backed.rowsAt(first, time)).isEqualTo("1,2,3");
    assertThat(backed.restore(first, beforeItsBackup, "--table", "kept").expect(3).errors())
        .contains("a tablespace was created after");
    assertThat(backed.restore(first, "latest", ACCEPT, "--dry-run").expect(3).errors())
        .contains("has tablespaces", DISCARD);
    assertThat(table).hasBinaryContent(present);
    assertThat(beside(first, "ec2cluster-restore")).isEmpty();

    backed.restore(first, time, ACCEPT, DISCARD).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2,3");
    assertThat(table.toRealPath()).startsWith(cold);
    backed.restore(first, beforeItsBackup, ACCEPT, DISCARD).expect(0);
    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
  }

  @Test
  void aTrialReadsMoreTablesThanTheServerCanLock() throws IOException {
    BackedUpNodes.configure(
        first, "16MB", "16MB, max_connections: 10, max_locks_per_transaction: 10");
    backed.found(first);
    nodes.sql(
        first,
        "DO $$ BEGIN FOR n IN 1..3000 LOOP EXECUTE format('CREATE TABLE \"T %s\" (x int)', n); COMMIT; END LOOP; END $$");
    backed.archive(first);

    assertThat(nodes.run(first, "backup", "verify").expect(0).output())
        .contains("every table was read");

    nodes.sql(first, "CHECKPOINT");
    Files.writeString(
        first.data().resolve(nodes.sql(first, "SELECT pg_relation_filepath('\"T 3000\"')")),
        "x".repeat(8192));
    nodes.run(first, "backup", "now").expect(0);
    assertThat(nodes.run(first, "backup", "verify").expect(5).errors())
        .contains("invalid page", "T 3000");
  }

  @Test
  void aBacklogIsArchivedInParallelAndReplayed() throws Exception {
    backed.found(first);
    backed.archive(first);
    OwnedFiles.deleteTree(spool(first));
    backed.archive(first);
    assertThat(spool(first)).as("after a single file").doesNotExist();

    List<String> segments = pileUp(10);
    releaseArchiver();
    backed.archive(first);

    assertThat(spool(first).resolve("maindb/out")).isDirectoryContaining("glob:**.ok");
    assertThat(backed.rowsAt(second, "latest")).isEqualTo(nodes.sql(first, ROWS));
    Files.writeString(archived(segments.get(7)).get(0), "damaged");
    assertThat(nodes.run(first, "backup", "verify").expect(5).errors())
        .contains(segments.get(7) + " is damaged");
  }

  @Test
  void anUploadThatOutlivesItsServerIsEndedBeforeTheRewind() throws Exception {
    backed.found(first);
    nodes.init(second).expect(0);
    List<String> segments = pileUp(4);
    nodes.awaitSql(second, ROWS, nodes.sql(first, ROWS));
    hangAtSecondOf(segments, () -> nodes.kill(first));
    try {
      assertThat(uploaders()).isNotEmpty();

      nodes.run(second, "promote").expect(0);
      nodes.run(first, "rejoin").expect(0);

      assertThat(uploaders()).isEmpty();
    } finally {
      uploaders().forEach(ProcessHandle::destroyForcibly);
    }
    assertThat(spool(first)).doesNotExist();
    backed.archive(second);
    assertThat(backed.rowsAt(second, "latest")).isEqualTo("1,2,3,4,5");
  }

  @Test
  void aBatchThatNeverAnswersCostsOneTimeout() throws Exception {
    backed.found(first);
    backed.archive(first);
    BackedUpNodes.configure(first, "/backups}", "/backups, options: {archive-timeout: \"12\"}}");
    nodes.init(first).expect(0);
    List<String> segments = pileUp(4);
    try {
      hangAtSecondOf(segments, () -> {});
      backed.archive(first);

      assertThat(timeouts()).as("with a hanging upload").isOne();
      assertThat(uploaders())
          .noneMatch(upload -> Proc.read(upload.pid(), "cmdline").contains("archive-push:"));
    } finally {
      uploaders().forEach(ProcessHandle::destroyForcibly);
    }

    // The pause is over, and the next batch cannot even report its failure.
    Files.setLastModifiedTime(spool(first).resolveSibling("stuck"), FileTime.fromMillis(0));
    OwnedFiles.deleteTree(spool(first).resolve("maindb/out"));
    BackedUpNodes.permit(Files.createDirectory(spool(first).resolve("maindb/out")), "r-xr-xr-x");
    pileUp(4);
    releaseArchiver();
    backed.archive(first);

    assertThat(timeouts()).as("with a spool that cannot be written").isEqualTo(2);
    assertThat(backed.rowsAt(second, "latest")).isEqualTo(nodes.sql(first, ROWS));
  }

  private long timeouts() throws IOException {
    return Files.readAllLines(first.folder().resolve("data.log")).stream()
        .filter(line -> line.contains("ERROR: [082]"))
        .count();
  }

  /** Releases the archiver, whose upload of the second segment never ends. */
  private void hangAtSecondOf(List<String> segments, Runnable meanwhile) throws Exception {
    // Whoever opens a pipe waits for its other end.
    Path stuck = first.data().resolve("pg_wal").resolve(segments.get(1));
    Path real = Files.move(stuck, first.folder().resolve("segment"));
    assertThat(new ProcessBuilder("mkfifo", "-m", "644", stuck.toString()).start().waitFor())
        .isZero();
    releaseArchiver();
    nodes.awaitSql(first, "SELECT last_archived_wal FROM pg_stat_archiver", segments.get(0));
    meanwhile.run();
    Files.move(real, stuck, StandardCopyOption.REPLACE_EXISTING);
  }

  private List<ProcessHandle> uploaders() {
    return ProcessHandle.allProcesses()
        .filter(process ->
            Proc.read(process.pid(), "cmdline")
                .contains(spool(first).resolveSibling("pgbackrest.conf").toString()))
        .toList();
  }

  /** Holds the archiver back, and writes segments with one row each. Returns their names. */
  private List<String> pileUp(int count) {
    nodes.sql(first, "ALTER SYSTEM SET archive_command = ''");
    nodes.awaitSql(
        first, "SELECT current_setting('archive_command') = '' FROM pg_reload_conf()", "t");
    List<String> names = new ArrayList<>();
    for (int row = 2; row < 2 + count; row++) {
      nodes.sql(first, "INSERT INTO kept VALUES (%d)".formatted(row));
      names.add(nodes.sql(first, "SELECT pg_walfile_name(pg_switch_wal())"));
    }
    return names;
  }

  private void releaseArchiver() {
    nodes.sql(first, "ALTER SYSTEM RESET archive_command");
    nodes.sql(first, "SELECT pg_reload_conf()");
  }

  private static Path spool(Node node) {
    return node.folder().resolve("data.ec2cluster-pgbackrest/archive");
  }

  private List<Path> archived(String segment) throws IOException {
    return backed.files().stream().filter(file -> file.toString().contains(segment + "-")).toList();
  }
}
