package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task that is wanted again while it runs, as when the primary changes twice in a row. */
class ScheduledTaskTest {
  private final List<String> runs = new ArrayList<>();
  private final TwoNodes nodes;
  private final ScheduledTask task;
  private Duration firstRun = Duration.ZERO;

  ScheduledTaskTest(@TempDir Path folder) {
    this.nodes = new TwoNodes(folder);
    Step follow = Step.named("follow").action(step -> follow());
    Change<NoSettings> change =
        new Change<>(
            "follow",
            "Follow",
            NoSettings.class,
            (context, options) -> Plan.builder().step(follow).build());
    this.task =
        new ScheduledTask(
            new AgentPart(nodes.first, List.of(change), nodes.part().runs()),
            Task.of("follow", new NoSettings(), Duration.ofHours(1)),
            () -> true,
            nodes.time,
            new Random(1),
            new News(new ProgressListener() {}));
  }

  @Test
  void aShortRunEndsAndIsRepeated() {
    assertThat(runsIfTheFirstTakes(Duration.ofSeconds(4))).containsExactly("done", "done");
  }

  @Test
  void aRunThatKeepsWaitingIsInterruptedAndRepeated() {
    assertThat(runsIfTheFirstTakes(Duration.ofSeconds(6))).containsExactly("interrupted", "done");
  }

  private List<String> runsIfTheFirstTakes(Duration length) {
    firstRun = length;
    task.soon();
    for (int round = 0; round < 3; round++) {
      task.round();
    }
    return runs;
  }

  private void follow() throws InterruptedException {
    if (runs.isEmpty()) {
      task.soon();
      nodes.time.advance(firstRun);
    }
    task.endOutdated();
    if (Thread.interrupted()) {
      runs.add("interrupted");
      throw new InterruptedException();
    }
    runs.add("done");
  }
}
