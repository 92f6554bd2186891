package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster that starts from another one's backups has its configuration, and its own secrets. */
@Tag("ci")
@Timeout(400)
class BackedUpConfigIT {
  private static final String OLD = "old-" + TestSecrets.MARK;
  private static final String NEW = "new-" + TestSecrets.MARK;
  private static final String STORED =
      """
      postgres:
        settings: {shared_buffers: 16MB, TimeZone: %s}
        hba: ["host postgres app,reports 127.0.0.0/8 scram-sha-256"]
        users: {app: {password: "ssm:/app"}, reports: {password: "ssm:/reports"}}
      """;

  @Test
  void aCopyHasTheNewestVersionOnEachNode() throws IOException, SQLException {
    try (BackedUpNodes original = new BackedUpNodes("")) {
      Node source = node(original, 11, STORED.formatted("UTC"));
      store(original, "app", OLD);
      store(original, "reports", OLD);
      original.found(source);
      var _ = original.nodes.start(source, "agent");
      Path file =
          Files.writeString(source.folder().resolve("next.yaml"), STORED.formatted("Asia/Tokyo"));
      original.nodes.run(source, "config", "apply", file.toString()).expect(0);
      // No backup follows the change.
      Eventually.holds(() ->
          assertThat(original.repository)
              .isDirectoryRecursivelyContaining("glob:**/ec2cluster.config"));
      original.archive(source);

      try (BackedUpNodes copy = new BackedUpNodes(", from: " + original.repository)) {
        String initial = "postgres: {users: {app: {password: 'ssm:/own'}}}";
        Node first = node(copy, 12, initial);
        store(copy, "own", NEW);

        assertThat(copy.restore(first, "latest").expect(10).output())
            .contains("the user 'reports' cannot log in");

        Node second = node(copy, 13, initial);
        original.reachArchive(false);
        copy.nodes.init(first).expect(0);
        copy.nodes.init(second).expect(0);
        for (Node node : new Node[] {first, second}) {
          assertThat(copy.nodes.sql(node, ROWS)).isEqualTo("1");
          assertThat(copy.nodes.sql(node, "SHOW TimeZone")).isEqualTo("Asia/Tokyo");
          String url =
              "jdbc:postgresql://%s:%d/postgres".formatted(node.address(), copy.nodes.port());
          try (Connection app = DriverManager.getConnection(url, "app", NEW)) {
            assertThat(app.isValid(10)).isTrue();
          }
        }
        assertThat(
                copy.nodes.sql(first, "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'reports'"))
            .isEqualTo("f");
      } finally {
        original.reachArchive(true);
      }
    }
  }

  @Test
  void aSuccessorInTheSameRepositoryHasTheConfigurationAndTheRowsOfALastBackup()
      throws IOException {
    try (BackedUpNodes cluster = new BackedUpNodes("")) {
      PostgresNodes nodes = cluster.nodes;
      Node gone = node(cluster, 11, STORED.formatted("UTC"));
      Node next = node(cluster, 12, "postgres: {users: {app: {password: 'ssm:/own'}}}");
      Node outside = node(cluster, 13, STORED.formatted("UTC"));
      store(cluster, "app", OLD);
      store(cluster, "reports", OLD);
      cluster.found(gone);
      ToolRun agent = nodes.start(gone, "agent");
      Path file =
          Files.writeString(gone.folder().resolve("next.yaml"), STORED.formatted("Asia/Tokyo"));
      nodes.run(gone, "config", "apply", file.toString()).expect(0);
      nodes.sql(gone, "INSERT INTO kept VALUES (2)");

      assertThat(nodes.run(outside, "backup", "now", "--keep").expect(0).output())
          .contains("backup release");

      var _ = agent.process().destroyForcibly().onExit().join();
      nodes.kill(gone);
      MoreFiles.deleteDirectoryContents(nodes.folder().resolve("cloud"));
      MoreFiles.deleteDirectoryContents(nodes.folder().resolve("store"));
      store(cluster, "own", NEW);
      configure(next, "backup: {", "backup: {from: %s, ".formatted(cluster.repository));

      assertThat(cluster.restore(next, "latest").expect(10).output())
          .contains("the user 'reports' cannot log in");

      assertThat(nodes.sql(next, ROWS)).isEqualTo("1,2");
      assertThat(nodes.sql(next, "SHOW TimeZone")).isEqualTo("Asia/Tokyo");
      assertThat(nodes.sql(next, "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'reports'"))
          .isEqualTo("f");
    }
  }

  private static Node node(BackedUpNodes cluster, int number, String initial) throws IOException {
    Node node = cluster.nodes.node(number);
    Path store = Files.createDirectories(cluster.nodes.folder().resolve("store"));
    Path file = Files.writeString(node.folder().resolve("initial.yaml"), initial);
    configure(
        node,
        "engine: postgres",
        "engine: postgres\ncluster-config: %s\ncluster-config-initial: %s".formatted(store, file));
    configure(node, "settings: {fsync: \"off\", jit: \"off\", shared_buffers: 16MB}", "");
    return node;
  }

  private static void store(BackedUpNodes cluster, String name, String password)
      throws IOException {
    Path folder = Files.createDirectories(cluster.nodes.folder().resolve("cloud/ssm"));
    Files.writeString(folder.resolve(name), password);
  }
}
