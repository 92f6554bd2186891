package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cluster's configuration when a command or a node dies. */
@Tag("ci")
@Timeout(900)
class ClusterConfigFaultsIT extends ClusterConfigScenario {
  ClusterConfigFaultsIT() throws IOException {}

  @Test
  void ofTwoEqualReplicasTheOneWithTheCurrentVersionTakesOver() throws Exception {
    startCluster();
    agent(second).process().destroy();
    agent(second).await();
    edit(second, "jit:", "work_mem: 1MB, jit:");
    onLaptop("config", "apply", file(SMALL + ", work_mem: 9MB"), "--skip", "i-12").expect(0);
    startAgent(second);
    awaitMetric(second, "ec2cluster_config_outdated", 1);
    awaitMetric(first, "ec2cluster_failover_candidates", 2);

    nodes.die(first, agent(first));

    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    assertThat(primary()).isEqualTo(third);
  }

  @Test
  void aKilledCommandLeavesOneVersionWithoutAPerson() throws Exception {
    startCluster();
    String larger = file(LARGE + ", work_mem: 9MB");
    List<String> steps = nodes.run(first, "config", "apply", larger, "--dry-run").expect(0).steps();
    try (Writers writers = new Writers(nodes, all)) {
      nodes.killed(first, Moment.AFTER, steps.indexOf("hand over"), "config", "apply", larger);
      assertThat(primary()).isNotEqualTo(first);
      assertThat(ask("SHOW shared_buffers")).containsOnly("24MB");

      awaitShown(all, "work_mem", "4MB");
      awaitShown(all, "shared_buffers", "16MB");
      awaitVersion(all, 0);
      // The way back takes another handover, perhaps to the first node.
      writers.finish().assertPrimariesInTurn(3).assertNothingLost(primary());
    }

    Eventually.holds(() -> onLaptop("failover").expect(0));
    ToolRun interrupted = begin("config", "apply", larger).awaitOutput("done: try it on");
    interrupted.process().destroy();
    assertThat(interrupted.await().expect(143).toString()).contains("version 0 stays current");
    awaitShown(all, "work_mem", "4MB");
    awaitShown(all, "shared_buffers", "16MB");
  }

  @Test
  void aPrimaryThatDiesInARolloutLeavesOneVersion() throws Exception {
    startCluster();
    ToolRun apply =
        begin("config", "apply", file(LARGE + ", work_mem: 9MB"))
            .awaitOutput("done: give it to i-11");
    nodes.die(first, agent(first));
    assertThat(apply.await().exitCode()).isNotZero();

    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    nodes.awaitSuccess(first, "init");
    startAgent(first);
    awaitShown(all, "work_mem", "4MB");
    awaitShown(all, "shared_buffers", "16MB");
    awaitVersion(all, 0);
    assertThat(onLaptop("config", "get").output()).isEqualTo(fetched(0));
  }

  @Test
  void aReturningNodeServesOnlyWithTheCurrentVersionAndNeedsNoStoreToStart() throws Exception {
    startCluster();
    nodes.die(third, agent(third));
    String pooled = "replica.maindb.example.com. 1 IN A " + third.address();
    Eventually.holds(() -> assertThat(zone()).doesNotContain(pooled));
    onLaptop("config", "apply", file(LARGE + ", work_mem: 9MB")).expect(0);

    assertThat(nodes.init(third).expect(0).output())
        .contains("adds this node to the replica pool later");
    assertThat(nodes.sql(third, "SHOW shared_buffers")).isEqualTo("16MB");
    assertThat(zone()).doesNotContain(pooled);
    startAgent(third);
    new AgentHttpClient(third.address(), agentPort).await("/replica", 200);
    assertThat(ask("SHOW shared_buffers")).containsOnly("24MB");
    Eventually.holds(() -> assertThat(zone()).contains(pooled));

    Path away = Files.move(store, nodes.folder().resolve("away"));
    Node old = primary();
    awaitMetric(old, "ec2cluster_failover_candidates", 2);
    nodes.die(old, agent(old));
    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(old));
    assertThat(nodes.awaitSuccess(old, "init").errors()).contains("going on with this node's copy");
    startAgent(old);
    assertThat(ask("SHOW work_mem")).containsOnly("9MB");
    nodes.awaitSuccess(old, "status");
    Node fourth = node(14);
    assertThat(nodes.init(fourth).expect(5).text("message")).contains("there is no folder");
    assertThat(fourth.data()).doesNotExist();

    Files.move(away, store);
    edit(fourth, "jit:", "work_mem: 1MB, jit:");
    assertThat(nodes.init(fourth).expect(2).text("message"))
        .contains(
            config(fourth) + ":", "postgres.settings.work_mem", "version 1 in " + store + ":3");
  }

  private String zone() {
    try {
      return nodes.zone();
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }
}
