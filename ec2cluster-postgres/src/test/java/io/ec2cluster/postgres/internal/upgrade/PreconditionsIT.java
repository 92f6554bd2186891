package io.ec2cluster.postgres.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.format.DebianCluster;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * What a node refuses to upgrade. The tests share a server, whose own programs stand for the later
 * ones. Each refusal leaves the server running, and nothing beside its data.
 */
@Tag("ci")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PreconditionsIT {
  private final TestCluster cluster = new TestCluster();
  private final Node node = cluster.node(11);

  @BeforeAll
  void startServer() {
    var _ = cluster.init(node).orThrow();
  }

  @AfterAll
  void stopServer() {
    cluster.close();
  }

  @Test
  void serverThatEc2clusterDoesNotManageOrStart() {
    for (Node tied :
        List.of(
            cluster.again(node, settings -> settings.manage(false)),
            cluster.again(node, settings -> settings.streaming(false)),
            cluster.again(node, settings -> settings.start(List.of("true"))))) {
      assertRefused(cluster.server(tied), cluster.server(tied), "ties this node to its version");
    }
  }

  @Test
  void tablespaceInsideTheDataDirectory() {
    Path inside = cluster.ownedFolder("node11/data/inside");

    assertRefusedAfter(
        "CREATE TABLESPACE inside LOCATION '%s'".formatted(inside),
        "is inside the data directory",
        "DROP TABLESPACE inside");
  }

  @Test
  void debiansClusterOfTheLaterVersionThatIsInTheWay() throws IOException {
    Files.createDirectories(cluster.folder().resolve("etc/50/main"));

    assertRefused(onDebian(1), onDebian(50), "is in the way");
  }

  @Test
  void programsWithWhichDebianWouldNotStartTheCluster() {
    assertRefused(onDebian(1), onDebian(51), "install postgresql-51");
  }

  private Server onDebian(int version) {
    Server server = cluster.server(node);
    PostgresLayout now = server.layout();
    Path config = cluster.folder().resolve("etc/%d/main".formatted(version));
    return server.with(
        new PostgresLayout(
            version,
            now.binDirectory(),
            now.dataDirectory(),
            now.configDirectory(),
            Optional.of(new DebianCluster(version, "main", config, node.data(), Set.of())),
            now.user(),
            now.port(),
            now.logFile()));
  }

  @Test
  void debiansFolderOfSettingsThatAnAlterSystemNames() {
    Server next = onDebian(cluster.server(node).layout().version());
    cluster.sql(
        node, "ALTER SYSTEM SET ssl_ca_file = '%s/etc/1/main/ca'".formatted(cluster.folder()));
    try {
      assertRefused(onDebian(1), next, "by ALTER SYSTEM");
    } finally {
      cluster.sql(node, "ALTER SYSTEM RESET ssl_ca_file");
    }
  }

  /**
   * The server counts a second file of an empty catalog, but never reads it. This one is sparse.
   */
  @Test
  void catalogsThatDoNotFitOnTheDisk() throws IOException {
    Path file =
        node.data().resolve(cluster.sql(node, "SELECT pg_relation_filepath('pg_seclabel')") + ".1");
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(node.data().toFile().getTotalSpace() / 2);

      assertRefused(cluster.server(node), cluster.server(node), "no room for the new catalogs");
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void extensionThatTheLaterVersionLacks() {
    assertRefusedAfter(
        "CREATE EXTENSION tcn; UPDATE pg_extension SET extname = 'gone' WHERE extname = 'tcn'",
        "lacks the extensions [gone]",
        "DROP EXTENSION gone");
  }

  @Test
  void columnThatPgUpgradeCannotTakeOver() {
    assertRefusedAfter("CREATE TABLE t (f regproc)", "pg_upgrade --check objects", "DROP TABLE t");
  }

  @Test
  void schemaThatTheLaterVersionDoesNotTake() {
    assertRefusedAfter(
        """
        CREATE ROLE old; ALTER ROLE old SET work_mem = 1024;
        UPDATE pg_db_role_setting SET setconfig = '{gone=1}' WHERE setrole = 'old'::regrole\
        """,
        "does not take the schema",
        "DROP ROLE old");
  }

  @Test
  void catalogsOfAnotherCheckpointThanThatOfTheData() {
    Server server = cluster.server(node);

    assertRefused(
        () -> new Staging(server).takeCatalogs(server, new Lsn(1)), "stands at the checkpoint");
  }

  private void assertRefusedAfter(String sql, String why, String undo) {
    cluster.sql(node, sql);
    try {
      assertRefused(cluster.server(node), cluster.server(node), why);
    } finally {
      cluster.sql(node, undo);
    }
  }

  private void assertRefused(Server old, Server next, String why) {
    assertRefused(
        () ->
            new Preconditions(old, next).require(FakeOperationContext.builder().build().progress()),
        why);
  }

  private void assertRefused(ThrowingCallable check, String why) {
    List<Object> before = snapshot();

    assertThatThrownBy(check).isInstanceOf(RefusedException.class).hasMessageContaining(why);

    assertThat(snapshot()).isEqualTo(before);
  }

  private List<Object> snapshot() {
    return List.of(
        cluster.sql(node, "SELECT pg_postmaster_start_time()"),
        Set.copyOf(FileAccess.list(node.data().resolveSibling(""), "*")));
  }
}
