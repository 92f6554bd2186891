package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.AgentView;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/**
 * What the driver and its listening cost: see docs/reference/benchmarks.md. It runs only by its
 * name.
 */
class DriverBenchmark {
  private static final int LISTENERS = 1000;

  private final int port = LoopbackPorts.free();

  @Test
  void queriesAndListeners() throws IOException, SQLException, InterruptedException {
    List<AgentView> views = new ArrayList<>();
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(port))) {
      Node primary = nodes.node(11);
      Node replica = nodes.node(12);
      nodes.awaitSuccess(primary, "init");
      Process agent = nodes.start(primary, "agent").process();
      nodes.awaitSuccess(replica, "init");
      nodes.start(replica, "agent");
      nodes.sql(primary, SqlWriter.PREPARATION);
      nodes.awaitSuccess(primary, "failover");
      String address = primary.address() + ":" + port;

      QueryTimes.compare(
          "jdbc:ec2cluster:postgresql://" + address + "/postgres", "writer", "writer");

      measure("no listeners", agent, primary);
      Queue<Long> heard = new ConcurrentLinkedQueue<>();
      for (int i = 0; i < LISTENERS; i++) {
        views.add(AgentView.of(address));
        views.get(i).onPrimaryChange(any -> heard.add(System.nanoTime()));
        // Spread over one long poll, which costs the agent more than a herd.
        Thread.sleep(20);
      }
      Eventually.holds(() -> assertThat(heard).hasSize(LISTENERS));
      measure(LISTENERS + " listeners", agent, primary);

      heard.clear();
      nodes.awaitSuccess(primary, "handover", "--to", replica.id());
      Eventually.holds(() -> assertThat(heard).hasSize(LISTENERS));
      System.out.println(
          "from the first listener to the last: "
              + Duration.ofNanos(Collections.max(heard) - Collections.min(heard)));
    } finally {
      views.forEach(AgentView::close);
    }
  }

  /**
   * A late heartbeat shows as a shorter write lease. Asking for that costs time, so it comes last.
   */
  private void measure(String name, Process agent, Node node)
      throws IOException, InterruptedException {
    Duration before = agent.info().totalCpuDuration().orElseThrow();
    long begun = System.nanoTime();
    Thread.sleep(40_000);
    Duration used = agent.info().totalCpuDuration().orElseThrow().minus(before);
    double share = 100.0 * used.toNanos() / (System.nanoTime() - begun);
    AgentHttpClient client = new AgentHttpClient(node.address(), port);
    double shortest = Double.MAX_VALUE;
    for (int i = 0; i < 400; i++) {
      shortest = Math.min(shortest, client.metric("ec2cluster_write_lease_seconds", ""));
      Thread.sleep(50);
    }
    System.out.printf(
        Locale.ROOT, "%s: %.2f %% of a core, shortest write lease %.2f s%n", name, share, shortest);
  }
}
