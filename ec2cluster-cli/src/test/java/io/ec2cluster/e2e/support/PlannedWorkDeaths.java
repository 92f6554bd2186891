package io.ec2cluster.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/**
 * The successor's machine dies in a handover between two real servers. The old primary has to take
 * over with all its data, and the successor has to come back as its replica. {@code
 * AgentSimulationTest} tries the other moments and victims.
 *
 * @param <N> the engine's nodes
 */
@Tag("ci")
@Timeout(600)
public abstract class PlannedWorkDeaths<N extends LifecycleNodes.Member> {
  protected final int agentPort = LoopbackPorts.free();
  private final List<N> all = new ArrayList<>();
  private final List<ToolRun> agents = new ArrayList<>();

  protected abstract LifecycleNodes<N> nodes();

  /** A node with automatic failover. */
  protected abstract N node(int number) throws IOException;

  protected abstract void write(N primary);

  protected abstract void assertWritten(N node);

  @AfterEach
  final void stopCluster() throws IOException {
    for (ToolRun agent : agents) {
      System.out.println(Files.readString(agent.errors()));
    }
    nodes().close();
  }

  /** The old primary is held too, so that it is no replica yet. Returns the next primary. */
  protected final N successorDies(String phase) throws IOException {
    startCluster(phase, "before-demote");
    hold(0, "before-demote");
    hold(1, phase);
    ToolRun handover = nodes().start(all.get(0), "handover", "--to", all.get(1).id());
    awaitHeld(1);
    die(1);
    N primary = assertHealsWithout(1);
    ToolResult result = handover.await();
    assertThat(result.exitCode()).as("the role is not where it was to go: %s", result).isNotZero();
    return primary;
  }

  private void startCluster(String... phases) throws IOException {
    for (int number = 11; number <= 12; number++) {
      N node = node(number);
      StringBuilder more = new StringBuilder("\nhooks:\n");
      for (String phase : phases) {
        more.append(
            "  %s: [sh, -c, 'while grep -qs %1$s $0/hold; do touch $0/held; sleep 0.1; done', %s]\n"
                .formatted(phase, node.folder()));
      }
      Files.writeString(node.folder().resolve("config.yaml"), more, StandardOpenOption.APPEND);
      nodes().run(node, "init").expect(0);
      all.add(node);
    }
    all.forEach(node -> agents.add(nodes().start(node, "agent")));
    talk(0)
        .await("/primary", 200)
        .awaitMetric("ec2cluster_heartbeats_total", "done", 3)
        .awaitMetric("ec2cluster_failover_candidates", "", 1);
    write(all.get(0));
    nodes().assertReplicates(all.get(0), allBut(all.get(0)));
  }

  private void hold(int index, String phase) throws IOException {
    Files.writeString(all.get(index).folder().resolve("hold"), phase);
  }

  private void awaitHeld(int index) {
    Eventually.holds(() -> assertThat(all.get(index).folder().resolve("held")).exists());
  }

  private void die(int index) throws IOException {
    N node = all.get(index);
    nodes().die(node, agents.get(index));
    for (N each : all) {
      Files.deleteIfExists(each.folder().resolve("hold"));
    }
  }

  private N assertHealsWithout(int dead) {
    List<N> left = allBut(all.get(dead));
    Eventually.holds(() -> assertThat(left).anyMatch(this::isPrimary));
    N primary = left.stream().filter(this::isPrimary).findFirst().orElseThrow();
    agents.add(nodes().start(all.get(dead), "agent"));
    for (N replica : allBut(primary)) {
      talk(all.indexOf(replica)).awaitFitReplica();
    }
    nodes().assertReplicates(primary, allBut(primary));
    all.forEach(this::assertWritten);
    nodes().awaitSuccess(primary, "status");
    return primary;
  }

  private boolean isPrimary(N node) {
    try {
      return talk(all.indexOf(node)).status("/primary") == 200 && nodes().isPrimary(node);
    } catch (IOException unanswered) {
      return false;
    }
  }

  private List<N> allBut(N one) {
    return all.stream().filter(node -> !node.equals(one)).toList();
  }

  private AgentHttpClient talk(int index) {
    return new AgentHttpClient(all.get(index).address(), agentPort);
  }
}
