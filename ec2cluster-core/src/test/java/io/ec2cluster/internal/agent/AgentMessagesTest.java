package io.ec2cluster.internal.agent;

import static io.ec2cluster.Report.StepOutcome.ALREADY_SO;
import static io.ec2cluster.Report.StepOutcome.DONE;
import static io.ec2cluster.Report.StepOutcome.NOT_DONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.Report.StepReport;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.agent.actions.TaskScheduler;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Worker;
import io.ec2cluster.internal.os.threads.DaemonThreads.Work;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.role.PoolCheckOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the agent's log says about work that has not succeeded. */
class AgentMessagesTest {
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final List<StepOutcome> ended = new CopyOnWriteArrayList<>();
  private final AgentLog log =
      new AgentLog(
          new ProgressListener() {
            @Override
            public void progress(String step, String message) {
              logged.add(message);
            }

            @Override
            public void stepEnded(StepReport step) {
              ended.add(step.outcome());
            }
          });

  @Test
  void aTaskThatMeetsACommandIsPostponed(@TempDir Path folder) {
    runBesideInit(folder, 2);

    assertThat(logged)
        .first()
        .asString()
        .startsWith(
            "tiny, pool check: postponed while another command runs on this node: 'init' "
                + "in process ");
    assertThat(logged)
        .noneMatch(line -> line.contains("not done") || line.contains("healthy again"));
  }

  @Test
  void aCommandThatKeepsATaskWaitingForLongIsAProblem(@TempDir Path folder) {
    runBesideInit(folder, 11);

    assertThat(logged)
        .anyMatch(line -> line.contains("not done, will be retried: another operation"))
        .contains("tiny, pool check: healthy again");
  }

  @Test
  void aFailureIsNoNewsBecauseOfItsRequestIdOrItsNumberOfAttempts() {
    log.warn("table", "7 attempts failed, the last with Throttling (HTTP 400, request A1)");
    log.warn("table", "8 attempts failed, the last with Throttling (HTTP 400, request B2)");
    log.warn("table", "8 attempts failed, the last with Internal (HTTP 500, request C3)");

    assertThat(logged).hasSize(2).first().asString().endsWith("request A1)");
  }

  @Test
  void aStepThatIsNotDoneIsReportedOnceUntilItHasSucceeded() {
    ProgressListener steps = log.steps();

    for (StepOutcome outcome : List.of(NOT_DONE, NOT_DONE, ALREADY_SO, NOT_DONE, DONE)) {
      steps.stepEnded(new StepReport("publish", "", outcome, Duration.ZERO, "", Optional.empty()));
    }

    assertThat(ended).containsExactly(NOT_DONE, NOT_DONE, DONE);
  }

  @Test
  void aFailureOfTheEnvironmentIsLoggedWithoutItsClass() throws InterruptedException {
    Worker worker =
        started(() -> {
          throw new EnvironmentException("out of reach");
        });
    worker.awaitFirst();
    worker.end();
    worker.join();

    assertThat(logged).containsExactly("work: not done, will be retried: out of reach");
  }

  @Test
  void theEndOfTheAgentIsNoFailure() {
    Worker worker =
        started(() -> {
          try {
            Thread.sleep(Long.MAX_VALUE);
          } catch (InterruptedException end) {
            throw new CompletionException(new InterruptedOperationException("interrupted", end));
          }
        });
    worker.end();
    worker.join();

    assertThat(logged).isEmpty();
  }

  private Worker started(Work round) {
    Worker worker =
        new Worker(
            new Worker.Loop("work", round, () -> Thread.sleep(Long.MAX_VALUE)), log, _ -> {});
    worker.start();
    return worker;
  }

  /** Runs the pool check so often while init holds the node's lock, and once afterwards. */
  private void runBesideInit(Path folder, int attempts) {
    TwoNodes nodes = new TwoNodes(folder, FailoverPolicy.OFF, Optional.of("replica.example.com"));
    Task check = Task.of("pool check", new PoolCheckOptions(false), Duration.ofSeconds(30));
    TaskScheduler tasks =
        new TaskScheduler(
            nodes.part(), List.of(check), any -> true, nodes.time, new Random(1), log);
    NodeLock lock = nodes.lock("init");
    try (lock) {
      for (int i = 0; i < attempts; i++) {
        nodes.time.advance(Duration.ofMinutes(3));
        tasks.runDue();
      }
    }
    nodes.time.advance(Duration.ofMinutes(3));
    tasks.runDue();
  }
}
