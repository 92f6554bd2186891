package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A promoted node dies before any other node, or an archive, has seen its timeline. */
@Tag("ci")
@Timeout(600)
class UnseenTimelineIT {
  private static final String TIMELINE =
      "SELECT substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)";
  private static final String ROWS = "SELECT string_agg(x, ' ' ORDER BY x) FROM written";

  private final PostgresNodes nodes = new PostgresNodes(BackEnd.local());
  private final Node first = nodes.node(11);
  private final Node second = nodes.node(12);
  private final Node third = nodes.node(13);

  UnseenTimelineIT() throws IOException {}

  @AfterEach
  void stopCluster() throws IOException {
    nodes.close();
  }

  @Test
  void everyKindOfReplicaFollowsAcrossTheSkippedTimeline() throws IOException {
    Node running = nodes.node(14);
    Node fresh = nodes.node(15);
    start(second, third, running);
    loseTwoPrimaries();
    promote(third, "third");

    assertThat(nodes.sql(third, TIMELINE)).isEqualTo("00000003");
    nodes.run(running, "pool", "check").expect(0);
    nodes.run(first, "rejoin").expect(0);
    nodes.init(fresh).expect(0);
    nodes.assertReplicates(third, List.of(first, running, fresh));

    nodes.stop(third);
    promote(fresh, "fresh");
    assertThat(nodes.sql(fresh, TIMELINE)).isEqualTo("00000004");
    nodes.stop(running);
    nodes.init(running).expect(0);
    nodes.run(third, "rejoin").expect(0);
    nodes.assertReplicates(fresh, List.of(running, third));
  }

  @Test
  void theDeadPrimaryIsRewoundAndABackupRestoredAcrossTheSkippedTimeline() throws IOException {
    Path repository = useBackups();
    start(second, third);
    nodes.run(first, "backup", "now").expect(0);
    loseTwoPrimaries();
    promote(third, "third");

    // Without it, a restore by hand to the latest timeline would end on the first.
    assertThat(repository).isDirectoryRecursivelyContaining("glob:**/00000002.history");
    nodes.run(second, "rejoin").expect(0);
    assertThat(nodes.sql(third, TIMELINE)).isEqualTo("00000003");
    nodes.awaitSql(second, ROWS, "first third");
    assertThat(second.folder())
        .isDirectoryRecursivelyContaining("glob:**/data.ec2cluster-lost-*/00000002*");

    nodes.run(third, "restore", "--to", "latest", "--accept-data-loss").expect(0);

    assertThat(nodes.sql(third, ROWS)).isEqualTo("first third");
    assertThat(nodes.sql(third, TIMELINE)).isEqualTo("00000004");
  }

  @Test
  void aRestoreSkipsTheTimelineToo() throws IOException {
    useBackups();
    start(second);
    nodes.run(first, "backup", "now").expect(0);
    loseTwoPrimaries();

    nodes.run(third, "lease", "release", "--force").expect(0);
    nodes.run(third, "restore", "--to", "latest", "--accept-data-loss").expect(0);

    assertThat(nodes.sql(third, TIMELINE)).isEqualTo("00000003");
  }

  /** The second node archives nothing. */
  private Path useBackups() throws IOException {
    Path repository = Files.createDirectory(nodes.folder().resolve("backups"));
    Files.setPosixFilePermissions(repository, PosixFilePermissions.fromString("rwxrwxrwx"));
    for (Node node : List.of(first, third)) {
      Files.writeString(
          node.folder().resolve("config.yaml"),
          "backup: {to: %s}\n".formatted(repository),
          StandardOpenOption.APPEND);
    }
    return repository;
  }

  private void start(Node... replicas) {
    nodes.init(first).expect(0);
    nodes.sql(first, "CREATE TABLE written AS SELECT 'first' AS x");
    nodes.initAtOnce(List.of(replicas)).forEach(result -> result.expect(0));
  }

  private void loseTwoPrimaries() {
    nodes.stop(first);
    promote(second, "second");
    assertThat(nodes.sql(second, TIMELINE)).isEqualTo("00000002");
    nodes.kill(second);
  }

  private void promote(Node node, String row) {
    nodes.run(node, "promote", "--force").expect(0);
    nodes.sql(node, "INSERT INTO written VALUES ('%s')".formatted(row));
  }
}
