package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.documents.Document;
import io.ec2cluster.e2e.manual.ShownLines;
import io.ec2cluster.e2e.manual.Terminal;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.testing.standin.PythonProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of Patroni is adopted by the commands of {@code docs/reference/from-patroni.md}, hands
 * its role over, and is given back. Systemd's part is done by the test.
 */
@Tag("ci")
@Timeout(300)
public class FromPatroniIT {
  public static final String PAGE = "docs/reference/from-patroni.md";
  private static final Pattern DROP = Pattern.compile("psql -c \"(SELECT .*)\"");

  /** Takes its time where it is not there yet. */
  @BeforeAll
  static void installPatroni() throws IOException, InterruptedException {
    PythonProgram.PATRONI.path();
  }

  @Test
  void clusterIsAdoptedWithoutACopyAndGivenBack(@TempDir Path folder)
      throws IOException, InterruptedException {
    String page = Document.read("reference/from-patroni.md").text();
    ShownLines shown = ShownLines.all();
    try (PostgresNodes nodes =
            new PostgresNodes(BackEnd.localWithRemote().with("replication-user: ec2cluster", ""));
        PatroniNodes patroni = new PatroniNodes(nodes);
        Tool tool = new Tool(folder, Map.of())) {
      Terminal terminal =
          Terminal.in(folder, tool, shown, Files.createDirectory(folder.resolve("programs")));
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      List<Node> both = List.of(first, second);
      patroni.start(first);
      patroni.await(first, "primary");
      nodes.sql(first, "CREATE TABLE written AS SELECT generate_series(1, 1000) AS x");
      patroni.start(second);
      patroni.await(second, "replica");
      nodes.awaitSql(second, "SELECT count(*) FROM written", "1000");
      List<ProcessHandle> servers = servers(nodes, both);

      assertThat(terminal.on(first.folder()).type(PAGE, "sudo ec2cluster doctor").output())
          .contains("0 problems");
      assertThat(patroni.type(first, page, "patronictl -c /etc/patroni/config.yml pause --wait"))
          .contains("cluster management is paused");
      patroni.stop(first);
      terminal.on(first.folder()).type(PAGE, "sudo ec2cluster init");
      patroni.stop(second);
      nodes.init(second).expect(0);

      assertThat(servers(nodes, both)).as("neither copied nor restarted").isEqualTo(servers);
      nodes.assertReplicates(first, List.of(second));
      assertThat(terminal.on(first.folder()).type(PAGE, "sudo ec2cluster status").output())
          .contains("healthy");
      for (Node node : both) {
        nodes.sql(node, dropOfOldSlots(page));
      }
      assertThat(nodes.sql(first, "SELECT slot_name FROM pg_replication_slots")).isEqualTo("i_12");
      assertThat(nodes.sql(second, "SELECT slot_name FROM pg_replication_slots")).isEmpty();

      nodes.run(first, "handover").expect(0);
      nodes.assertReplicates(second, List.of(first));
      servers = servers(nodes, both);

      patroni.start(second);
      patroni.await(second, "primary");
      patroni.start(first);
      patroni.await(first, "replica");
      patroni.type(first, page, "patronictl -c /etc/patroni/config.yml resume --wait");

      assertThat(patroni.type(first, page, "patronictl -c /etc/patroni/config.yml list"))
          .containsPattern("node12 .* Leader .* running");
      assertThat(servers(nodes, both)).isEqualTo(servers);
      nodes.assertReplicates(second, List.of(first));
      assertThat(nodes.sql(first, "SELECT count(*) FROM written")).isEqualTo("1000");
    }
    assertThat(shown.left())
        .as("shown, and not run here")
        .noneMatch(line -> line.place().startsWith(PAGE));
  }

  /** The servers' processes. */
  private static List<ProcessHandle> servers(PostgresNodes nodes, List<Node> both) {
    return both.stream().map(node -> nodes.server(node.data()).orElseThrow()).toList();
  }

  private static String dropOfOldSlots(String page) {
    Matcher command = DROP.matcher(page);
    assertThat(command.find()).isTrue();
    return command.group(1);
  }
}
