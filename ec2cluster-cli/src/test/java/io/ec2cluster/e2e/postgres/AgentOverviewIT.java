package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The agent's page in a real browser, beside three real Postgres servers. */
@Tag("ci")
@Timeout(300)
@Tag("full")
class AgentOverviewIT {
  @Test
  void openPageShowsThatTheRoleMoves(@TempDir Path folder) throws IOException {
    int port = LoopbackPorts.free();
    BackEnd backEnd =
        BackEnd.localWithRemote()
            .with("", "agent: {listen: \"127.0.0.NUMBER:%d\", every: 1s}".formatted(port));
    try (PostgresNodes nodes = new PostgresNodes(backEnd)) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      Node third = nodes.node(13);
      nodes.init(first).expect(0);
      for (ToolRun init : List.of(nodes.start(second, "init"), nodes.start(third, "init"))) {
        init.await().expect(0);
      }
      List.of(first, second, third).forEach(node -> nodes.start(node, "agent"));
      new AgentHttpClient(third.address(), port).await("/overview", 200);
      String url = "http://" + third.address() + ":" + port + "/overview";
      try (HeadlessBrowser browser = new HeadlessBrowser(folder, url)) {
        browser.awaitShown("Healthy", "i-11 has been the primary", "2 replicas follow it");
        assertThat(browser.evaluate("getComputedStyle(document.querySelector('article')).display"))
            .as("the style is let in")
            .contains("\"grid\"");
        browser.awaitShown(
            "Writers\\n" + databaseUrl(nodes, first), "Readers\\n" + databaseUrl(nodes, second));
        browser.evaluate("var opened = 'once'");

        nodes.run(first, "handover", "--to", second.id()).expect(0);

        browser.awaitShown(
            "Healthy", "i-12 has been the primary", "2 replicas follow it", "handed over by i-11");
        browser.awaitShown("Writers\\n" + databaseUrl(nodes, second));
        assertThat(browser.evaluate("opened")).as("not loaded anew").contains("\"once\"");
      }
    }
  }

  private static String databaseUrl(PostgresNodes nodes, Node node) {
    return "postgresql://USER@%s:%d/DATABASE".formatted(node.address(), nodes.port());
  }
}
