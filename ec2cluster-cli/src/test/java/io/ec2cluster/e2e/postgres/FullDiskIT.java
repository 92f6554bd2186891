package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What happens when there is no room left for the primary's log. */
@Tag("ci")
@Timeout(300)
class FullDiskIT {
  private static final int OK = 200;
  private static final String RESERVE = "pg_wal/pgsql_tmp.ec2cluster-reserve";

  private final int agentPort = LoopbackPorts.free();

  @Test
  void aPrimaryWithoutRoomIsReplacedAndComesBackOnceThereIsSome() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      assumeTrue(SmallDisk.mount(first, 300), "only root may mount a small disk");
      try {
        nodes.init(first).expect(0);
        nodes.init(second).expect(0);
        nodes.sql(first, SqlWriter.PREPARATION);
        for (Node node : List.of(first, second)) {
          var _ = nodes.start(node, "agent");
        }
        nodes.awaitSuccess(second, "failover");
        SqlWriter next = new SqlWriter("next", () -> Optional.of(second.address()), nodes.port());
        try (next) {
          Path rest = first.folder().resolve("rest");
          SmallDisk.fill(rest);
          useLogUp(nodes, first);

          next.awaitProgress();

          Files.delete(rest);
        }
        new AgentHttpClient(first.address(), agentPort).await("/replica", OK);
        nodes.assertReplicates(second, List.of(first));
      } finally {
        SmallDisk.unmount(nodes, first);
      }
    }
  }

  @Test
  void initBringsWritesBackAfterEachOutageOfTheArchive() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(archiving(BackEnd.local()))) {
      Node node = nodes.node(11);
      assumeTrue(SmallDisk.mount(node, 300), "only root may mount a small disk");
      try {
        Path archive = found(nodes, node);
        for (int outage = 0; outage < 2; outage++) {
          BackedUpNodes.permit(archive, "---------");
          List<String> waiting = fillWithWal(nodes, node);
          assertThat(nodes.init(node).toString()).contains("Repair the archive");
          assertThat(node.data().resolve(RESERVE)).exists();
          useLogUp(nodes, node);

          BackedUpNodes.permit(archive, "rwxr-x---");
          nodes.init(node).expect(0);

          nodes.sql(node, "CREATE TABLE after" + outage + " AS SELECT 1");
          assertArchived(archive, waiting);
        }
      } finally {
        SmallDisk.unmount(nodes, node);
      }
    }
  }

  @Test
  void theAgentsHealTwoDisksThatOneOutageHasFilled() throws Exception {
    try (PostgresNodes nodes =
        new PostgresNodes(archiving(BackEnd.local().failingOver(agentPort)))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      assumeTrue(
          SmallDisk.mount(first, 300) && SmallDisk.mount(second, 300),
          "only root may mount a small disk");
      try {
        Path archive = found(nodes, first);
        nodes.init(second).expect(0);
        ToolRun former = nodes.start(first, "agent");
        ToolRun successor = nodes.start(second, "agent");
        nodes.awaitSuccess(second, "failover");
        BackedUpNodes.permit(archive, "---------");
        List<String> ofFirst = fillWithWal(nodes, first);
        former.awaitOutput("There is no room to keep them");
        List<String> ofSecond = fillWithWal(nodes, second);
        successor.awaitOutput("Repair the archive");

        BackedUpNodes.permit(archive, "rwxr-x---");

        new AgentHttpClient(second.address(), agentPort).await("/primary", OK);
        new AgentHttpClient(first.address(), agentPort).await("/replica", OK);
        nodes.assertReplicates(second, List.of(first));
        assertArchived(archive, ofFirst);
        assertArchived(archive, ofSecond);
        assertThat(second.data().resolve(RESERVE)).exists();
      } finally {
        SmallDisk.unmount(nodes, first);
        SmallDisk.unmount(nodes, second);
      }
    }
  }

  private static BackEnd archiving(BackEnd backEnd) {
    return backEnd
        .setting("wal_keep_size", "0")
        .setting("min_wal_size", "32MB")
        .setting("max_wal_size", "48MB")
        .with("", "backup: {to: FOLDER/backups}");
  }

  /** Makes a primary, and returns the folder of its archive. */
  private static Path found(PostgresNodes nodes, Node node) throws IOException {
    Path repository = Files.createDirectory(nodes.folder().resolve("backups"));
    BackedUpNodes.permit(repository, "rwxrwxrwx");
    nodes.init(node).expect(0);
    nodes.sql(node, SqlWriter.PREPARATION);
    return repository.resolve("archive");
  }

  /** Returns the files that wait for the archive. */
  private static List<String> fillWithWal(PostgresNodes nodes, Node node) {
    useLogUp(nodes, node);
    return Stream.of(node.data().resolve("pg_wal/archive_status").toFile().list())
        .filter(name -> name.endsWith(".ready"))
        .map(name -> name.replace(".ready", ""))
        .toList();
  }

  private static void assertArchived(Path archive, List<String> names) throws IOException {
    try (Stream<Path> files = Files.walk(archive)) {
      assertThat(names)
          .isNotEmpty()
          .isSubsetOf(files.map(file -> file.toFile().getName().replaceFirst("-.*", "")).toList());
    }
  }

  /** Writes until the server ends because there is no room for its log. */
  private static void useLogUp(PostgresNodes nodes, Node node) {
    String url = "jdbc:postgresql://%s:%d/postgres".formatted(node.address(), nodes.port());
    // It needs room in the log alone. Where a table has none, the server goes on, and says so.
    String message = "SELECT pg_logical_emit_message(true, 'full', repeat('x', 4000000))";
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (nodes.isRunning(node)) {
      assertThat(System.nanoTime() - end).as("the server writes without room").isNegative();
      try (Connection connection = DriverManager.getConnection(url, "writer", "writer");
          Statement statement = connection.createStatement()) {
        statement.execute(message);
      } catch (SQLException noRoom) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }
}
