package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.LoopbackPorts;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code failover: automatic} when there is no room left for the primary's log. */
@Tag("ci")
@Timeout(300)
@Tag("full")
class FullDiskIT {
  private static final int OK = 200;

  /** Puts a folder onto a disk of its own, with what it holds. */
  private static final String SMALL_DISK =
      "cp -a \"$0\" \"$0.copy\" && mount -t tmpfs -o size=300m,mode=755 disk \"$0\""
          + " && cp -a \"$0.copy/.\" \"$0\" && rm -r \"$0.copy\"";

  private final int agentPort = LoopbackPorts.free();

  @Test
  void aPrimaryWithoutRoomIsReplacedAndComesBackOnceThereIsSome() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      assumeTrue(shell(SMALL_DISK, first.folder()), "only root may mount a small disk");
      try {
        nodes.init(first).expect(0);
        nodes.init(second).expect(0);
        nodes.sql(first, SqlWriter.PREPARATION);
        for (Node node : List.of(first, second)) {
          ToolRun unused = nodes.start(node, "agent");
        }
        nodes.awaitSuccess(second, "failover");
        SqlWriter next = new SqlWriter("next", () -> Optional.of(second.address()), nodes.port());
        try (next) {
          Path rest = first.folder().resolve("rest");
          assertThat(shell("cat /dev/zero >\"$0\" 2>/dev/null; true", rest)).isTrue();
          useLogUp(nodes, first);

          next.awaitProgress();

          Files.delete(rest);
        }
        new AgentHttpClient(first.address(), agentPort).await("/replica", OK);
        nodes.assertReplicates(second, List.of(first));
      } finally {
        nodes.stop(first.data(), "QUIT");
        assertThat(shell("umount --lazy \"$0\"", first.folder())).isTrue();
      }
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

  private static boolean shell(String line, Path argument) throws Exception {
    return new ProcessBuilder("sh", "-c", line, argument.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }
}
