package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.beside;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups that restore after what ordinary life does to a cluster and to its repository. */
@Tag("ci")
@Timeout(600)
class PostgresRecoveryIT {
  private final BackedUpNodes backed = new BackedUpNodes("");
  private final PostgresNodes nodes = backed.nodes;
  private final Node first;
  private final Node second;

  PostgresRecoveryIT() throws IOException {
    first = nodes.node(11);
    second = nodes.node(12);
  }

  @AfterEach
  void stopCluster() throws IOException {
    backed.close();
  }

  @Test
  void aCopyBesideProductionReachesNobodyAndChangesNothing() throws IOException {
    backed.found(first);
    nodes.sql(first, "CREATE DATABASE \"it's \\ \"\"odd\"\" host=x\"");
    nodes.sql(
        first,
        "CREATE EXTENSION postgres_fdw; CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw; CREATE FOREIGN TABLE there (x int) SERVER far");
    nodes.sql(
        first,
        "CREATE SUBSCRIPTION feed CONNECTION 'host=/nowhere' PUBLICATION p WITH (connect = false)");
    nodes.sql(first, "ALTER SUBSCRIPTION feed ENABLE");
    String time = backed.write(first, 2);
    nodes.sql(first, "DELETE FROM kept");
    backed.archive(first);
    List<Path> files = backed.files();
    Node copy = backed.copy();

    ToolResult restored = backed.restore(second, time, "--into", copy.data().toString()).expect(0);

    assertThat(restored.output()).contains("ALTER SUBSCRIPTION feed ENABLE");
    assertThat(nodes.sql(copy, ROWS)).isEqualTo("1,2");
    assertThat(
            nodes.sql(
                copy,
                "SELECT subenabled, subslotname IS NULL, fdwhandler = 0, current_setting('archive_mode'), current_setting('listen_addresses') = '' FROM pg_subscription, pg_foreign_data_wrapper"))
        .isEqualTo("f|t|t|off|t");
    assertThat(backed.files()).isEqualTo(files);
    assertThat(nodes.sql(first, "SELECT count(*) FROM kept")).isEqualTo("0");
    assertThat(backed.restore(second, time, "--into", copy.data().toString()).expect(2).errors())
        .contains("new or empty");
  }

  @Test
  void backupsThatBeginAfterAChangeOfThePrimaryRestore() throws IOException {
    configure(first, "backup: {", "#backup: {");
    configure(second, "backup: {", "#backup: {");
    nodes.init(first).expect(0);
    nodes.init(second).expect(0);
    nodes.kill(first);
    nodes.run(second, "promote").expect(0);
    configure(second, "#backup: {", "backup: {");
    nodes.init(second).expect(0);
    nodes.run(second, "restart").expect(0);
    backed.found(second);

    assertThat(backed.rowsAt(nodes.node(13), "latest")).isEqualTo("1");
  }

  @Test
  void aDamagedBackupIsPassedOverAndNotBuiltOn() throws IOException {
    backed.found(first);
    backed.write(first, 2);
    nodes.run(first, "backup", "now").expect(0);
    backed.damageBackup();

    nodes.run(first, "backup", "verify").expect(5);

    assertThat(nodes.status(first).expect(10).output()).contains("trial restore has failed");
    assertThat(backed.rowsAt(second, "latest")).isEqualTo("1,2");
    nodes.run(first, "backup", "now").expect(0);
    assertThat(backed.ids(first)).hasSize(3).last().asString().endsWith("F");
    nodes.run(first, "backup", "verify").expect(0);
    assertThat(nodes.status(first).expect(0).output()).containsPattern("\"lastVerified\" : \"2");
  }

  @Test
  void noBackupIsTakenThatADatabasesNameWouldSpoil() {
    backed.found(first);
    nodes.sql(first, "CREATE DATABASE \"a\\b\n\"");

    String refusal = nodes.run(first, "backup", "now").expect(3).text("message");

    assertThat(backed.ids(first)).hasSize(1);
    nodes.sql(first, refusal.replaceAll(".*(ALTER DATABASE .* a_new_name).*", "$1"));
    nodes.run(first, "backup", "now").expect(0);
    nodes.run(first, "backup", "verify").expect(0);
  }

  @Test
  void damagedPagesAreReported() throws IOException {
    backed.found(first);
    nodes.sql(first, "CREATE TABLE big AS SELECT n, md5(n::text) FROM generate_series(1, 5000) n");
    nodes.sql(first, "VACUUM FREEZE big");
    nodes.sql(first, "CHECKPOINT");
    try (RandomAccessFile file =
        new RandomAccessFile(
            first.data().resolve(nodes.sql(first, "SELECT pg_relation_filepath('big')")).toFile(),
            "rw")) {
      file.seek(3 * 8192 + 5000);
      file.writeBytes("damage");
    }

    assertThat(nodes.run(first, "backup", "now").expect(10).output())
        .contains("is damaged", "checksum");
    assertThat(nodes.status(first).expect(10).output()).contains("wrong checksums");
  }

  @Test
  void theLogMayNeedMoreThanTheDefaultLimits() throws IOException {
    configure(first, "--no-sync", "--no-sync, --wal-segsize=64");
    backed.found(first);
    configure(
        first,
        "shared_buffers: 16MB",
        "shared_buffers: 16MB, max_prepared_transactions: 5, max_replication_slots: 30");
    nodes.init(first).expect(0);
    nodes.run(first, "restart").expect(0);
    nodes.sql(first, "SELECT pg_replication_origin_create('s' || n) FROM generate_series(1, 12) n");
    nodes.sql(
        first, "SELECT pg_replication_origin_advance(roname, '0/1000') FROM pg_replication_origin");
    nodes.sql(first, "BEGIN; INSERT INTO kept VALUES (2); PREPARE TRANSACTION 'x'");
    nodes.sql(first, "COMMIT PREPARED 'x'");
    backed.archive(first);

    assertThat(backed.rowsAt(second, "latest")).isEqualTo("1,2");
  }

  @Test
  void aDatabaseComesBackFromBeforeItsDrop() throws IOException {
    backed.found(first);
    nodes.sql(first, "CREATE DATABASE shop");
    String time = backed.write(first, 2);
    nodes.sql(first, "DROP DATABASE shop");
    // As under a slow init, nobody reaps the first restored server (prctl(2), 36 is "subreaper").
    nodes.launcher(
        first,
        Files.writeString(
            first.folder().resolve("launcher"),
            "exec python3 -c 'import ctypes, os, sys; ctypes.CDLL(None).prctl(36, 1); os.execv(sys.argv[1], sys.argv[1:])' '%s' \"$@\""
                .formatted(Tool.launcher())));

    assertThat(backed.restore(first, time, ACCEPT).expect(0).output()).contains("restored twice");

    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
    assertThat(
            nodes.sql(
                first,
                "SELECT datconnlimit, pg_database_size(oid) > 1e6 FROM pg_database WHERE datname = 'shop'"))
        .isEqualTo("-1|t");
  }

  @Test
  void initAppliesNewSettingsBesideBackupsAndAnIdleTimeoutEndsNoBackup() throws IOException {
    nodes.init(first).expect(0);
    BackedUpNodes.configure(first, "jit:", "work_mem: 9MB, jit:");

    nodes.init(first).expect(0);

    assertThat(nodes.sql(first, "SHOW work_mem")).isEqualTo("9MB");
    nodes.sql(first, "ALTER ROLE CURRENT_USER SET idle_session_timeout = '50ms'");
    nodes.run(first, "backup", "now").expect(0);
  }

  @Test
  void aHoleIsListedAndItsLossMustBeAccepted() throws IOException {
    backed.found(first);
    backed.write(first, 2);
    backed.archive(first);
    backed.write(first, 3);
    String lost = backed.archive(first);
    backed.write(first, 4);
    backed.archive(first);
    nodes.kill(first);
    Files.delete(nodes.zoneFile());
    Files.delete(nodes.zoneFile().resolveSibling("example.com.written"));
    Files.delete(
        Iterables.getOnlyElement(
            backed.files().stream().filter(file -> file.toString().contains(lost)).toList()));

    assertThat(nodes.run(second, "backup", "list").expect(10).output()).contains("hole at " + lost);
    assertThat(backed.restore(second, "latest").expect(3).errors()).contains(lost, ACCEPT);
    backed.restore(second, "latest", ACCEPT).expect(0);

    backed.write(second, 5);
    backed.archive(second);
    assertThat(backed.rowsAt(second, "latest")).isEqualTo("1,2,5");
  }

  @Test
  void aFormerPrimarySendsWhatItCouldNotArchive() throws IOException {
    backed.found(first);
    nodes.init(second).expect(0);
    backed.reachArchive(false);
    String time = backed.write(first, 2);
    nodes.sql(first, "SELECT pg_switch_wal()");
    backed.write(first, 3);
    nodes.awaitSql(second, ROWS, "1,2,3");
    nodes.kill(first);
    nodes.run(second, "promote").expect(0);
    assertThat(nodes.run(first, "rejoin").expect(0).output()).contains("They are kept in");
    backed.reachArchive(true);
    backed.archive(second);
    nodes.run(second, "backup", "list").expect(10);

    nodes.init(first).expect(0);

    assertThat(backed.rowsAt(second, time)).isEqualTo("1,2");
  }

  static List<Arguments> ruinedParts() {
    return Sample.oneOf(
        List.of(
            Arguments.of("global/pg_control", "1,2"),
            Arguments.of("global", "1,2"),
            Arguments.of("PG_VERSION", "1,2"),
            Arguments.of("pg_wal", "1")));
  }

  @ParameterizedTest
  @MethodSource("ruinedParts")
  void ruinedDataIsReplacedAndGivesItsLastLog(String part, String rows) throws IOException {
    backed.found(first);
    backed.write(first, 2);
    nodes.kill(first);
    if (part.endsWith("pg_control")) {
      Files.write(first.data().resolve(part), new byte[8192]);
    } else {
      OwnedFiles.deleteTree(first.data().resolve(part));
    }

    backed.restore(first, "latest").expect(3);
    backed.restore(first, "latest", ACCEPT).expect(0);

    assertThat(nodes.sql(first, ROWS)).isEqualTo(rows);
    assertThat(beside(first, "ec2cluster-old")).hasSize(1);
  }

  @Test
  void aRehearsalUnderTheSameNameIsRefusedUntilItClaimsTheRepository() throws IOException {
    backed.found(first);
    try (BackedUpNodes other = new BackedUpNodes("")) {
      Node drill = other.nodes.node(21);
      configure(drill, other.repository.toString(), backed.repository.toString());
      List<Path> files = backed.files();

      other.nodes.init(drill).expect(3);
      assertThat(other.restore(drill, "latest").expect(3).errors())
          .contains("backup.from", "backup claim");
      assertThat(backed.files()).isEqualTo(files);

      assertThat(other.nodes.run(drill, "backup", "claim").expect(0).output())
          .contains("still runs, stop it");
      assertThat(nodes.status(first).expect(10).output()).contains("is written by the cluster");
      nodes.run(first, "backup", "now").expect(3);
      nodes.kill(first);
      other.restore(drill, "latest").expect(0);
      assertThat(other.nodes.sql(drill, ROWS)).isEqualTo("1");
    }
  }

  @Test
  void aKeptBackupOutlivesTheOthersUntilItIsReleased() throws IOException {
    configure(first, "backup: {", "backup: {every: 1s, keep: 1s, ");
    backed.found(first);
    backed.write(first, 2);
    nodes.run(first, "backup", "now", "--keep").expect(0);
    String kept = Iterables.getLast(backed.ids(first));
    for (int row = 3; row <= 5; row++) {
      backed.write(first, row);
      nodes.run(first, "backup", "now").expect(0);
    }

    assertThat(backed.ids(first)).startsWith(kept).hasSizeLessThan(4);
    String listed = nodes.run(first, "backup", "list").output();
    assertThat(listed).contains("has a hole");
    assertThat(backed.rowsAt(second, listed.replaceAll("(?s).*?\"from\" : \"(.*?)\".*", "$1")))
        .isEqualTo("1,2");

    nodes.run(first, "backup", "release", "--id", "typo").expect(2);
    nodes.run(first, "backup", "release", "--id", kept).expect(0);
    assertThat(nodes.run(first, "backup", "list").output()).doesNotContain("\"kept\" : true");
  }

  @Test
  void theAgentOfAReplicaProvesTheBackups() throws IOException {
    configure(first, "backup: {", "backup: {verify-every: 5s, ");
    configure(second, "backup: {", "backup: {verify-every: 5s, ");
    backed.found(first);
    nodes.init(second).expect(0);
    var _ = nodes.start(first, "agent");

    nodes.start(second, "agent").awaitOutput("every table was read");

    assertThat(nodes.status(first).output()).containsPattern("\"lastVerified\" : \"2");
  }

  static List<Arguments> damagesOfALogFile() {
    return Sample.oneOf(List.of(Arguments.of("zst", false), Arguments.of("none", true)));
  }

  @ParameterizedTest
  @MethodSource("damagesOfALogFile")
  void aDamagedLogFileCostsOnlyWhatComesAfterIt(String compression, boolean oneByte)
      throws IOException {
    configure(first, "backup: {", "backup: {options: {compress-type: %s}, ".formatted(compression));
    backed.found(first);
    nodes.sql(first, "SELECT pg_sleep(1)");
    backed.write(first, 2);
    backed.archive(first);
    nodes.sql(
        first,
        "INSERT INTO kept VALUES (3); SELECT pg_logical_emit_message(true, 'test', 'marker')");
    String name = backed.archive(first);
    Path file =
        Iterables.getOnlyElement(
            backed.files().stream().filter(one -> one.toString().contains(name)).toList());
    String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(
        file,
        oneByte ? bytes.replace("marker", "markeR") : bytes.substring(0, bytes.length() / 2),
        StandardCharsets.ISO_8859_1);
    nodes.kill(first);

    String errors =
        backed
            .restore(second, "latest", "--into", backed.copy().data().toString())
            .expect(5)
            .errors();
    assertThat(errors).contains(name + " is damaged");
    assertThat(backed.rowsAt(second, errors.replaceAll("(?s).*before it is (\\S+Z).*", "$1")))
        .isEqualTo("1,2");

    nodes.run(first, "backup", "verify").expect(5);
    assertThat(nodes.run(second, "backup", "list").expect(10).output())
        .contains(name + " is damaged");
    assertThat(backed.rowsAt(second, "latest")).isEqualTo("1,2");
  }

  @Test
  void aRepositoryThatIsReadOnlyRestoresAndTheLogKeepsItsVolume() throws IOException {
    Path volume = backed.copy().folder();
    configure(first, "--no-sync", "--no-sync, --waldir=" + volume.resolve("wal"));
    configure(first, "backup: {", "backup: {options: {archive-timeout: 10}, ");
    backed.found(first);
    String time = backed.write(first, 2);
    backed.write(first, 3);
    backed.archive(first);
    for (Path folder : backed.files().stream().filter(Files::isDirectory).toList()) {
      BackedUpNodes.permit(folder, "r-xr-xr-x");
    }
    backed.write(first, 4);
    nodes.sql(first, "SELECT pg_switch_wal()");
    nodes.awaitSql(
        first, "SELECT last_failed_time > last_archived_time FROM pg_stat_archiver", "t");

    assertThat(backed.restore(first, time, ACCEPT).expect(10).output())
        .contains("has no backup yet");

    assertThat(nodes.sql(first, ROWS)).isEqualTo("1,2");
    assertThat(first.data().resolve("pg_wal").toRealPath())
        .hasParent(volume)
        .isNotEqualTo(volume.resolve("wal"));
  }
}
