package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.actions.TaskScheduler;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Plan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that finds the node's lock taken by one of the agent's periodic tasks. */
class CommandBesideTaskTest {
  private final Path folder;
  private final TwoNodes nodes;

  CommandBesideTaskTest(@TempDir Path folder) {
    this.folder = folder;
    this.nodes = new TwoNodes(folder, FailoverPolicy.OFF);
  }

  @Test
  void initWaitsForASlowTask() {
    NodeLock task =
        NodeLock.acquireForTask(folder.resolve("state1"), "maindb", "i-1", "sweep", nodes.time);
    nodes.time.after(Duration.ofSeconds(40), task::close);

    assertThat(init().outcome()).isEqualTo(Outcome.DONE);
  }

  @Test
  void initKeepsWaitingIfAnotherOperationGetsTheLockRightAfterTheTask() {
    NodeLock task =
        NodeLock.acquireForTask(folder.resolve("state1"), "maindb", "i-1", "sweep", nodes.time);
    nodes.time.after(
        Duration.ofSeconds(40),
        () -> {
          task.close();
          nodes.time.after(Duration.ofSeconds(1), nodes.lock("reload")::close);
        });

    assertThat(init().outcome()).isEqualTo(Outcome.DONE);
  }

  @Test
  void initGivesUpAfterAMinuteAndNamesTheTask() {
    List<Report> meanwhile = new ArrayList<>();
    TaskScheduler tasks = everySecond(() -> meanwhile.add(init()));
    nodes.time.advance(Duration.ofSeconds(1));
    Duration begun = nodes.time.elapsed();

    tasks.runDue();

    assertThat(nodes.time.elapsed().minus(begun)).isEqualTo(Duration.ofMinutes(1));
    assertThat(meanwhile.get(0).outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(meanwhile.get(0).message()).contains("the agent's task 'sweep' in process ");
  }

  private Report init() {
    return nodes.report(1, "init", InitOptions.defaults());
  }

  private TaskScheduler everySecond(Runnable work) {
    Change<NoSettings> sweep =
        new Change<>(
            "sweep",
            "Do the work of the test",
            NoSettings.class,
            (context, options) -> {
              work.run();
              return Plan.empty();
            });
    return new TaskScheduler(
        new ManagedEngine(nodes.first, List.of(sweep), nodes.part().runs()),
        List.of(Task.of("sweep", new NoSettings(), Duration.ofSeconds(1))),
        any -> true,
        nodes.time,
        new Random(1),
        new AgentLog(new ProgressListener() {}));
  }
}
