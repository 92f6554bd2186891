package io.ec2cluster.redis.internal.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;

/**
 * Stops the server cleanly and proves that none of its processes works in its directory any more.
 */
public final class StopSteps {
  private final Server server;

  public StopSteps(Server server) {
    this.server = server;
  }

  public List<Step> steps() {
    return List.of(
        Step.named("stop redis")
            .description(
                "Hold back writes, let the replicas of "
                    + server.layout().directory()
                    + "'s server have everything, save and stop it")
            .neededIf(() -> server.isRunning())
            .action(step -> server.control().stop(step)),
        Step.named("prove that redis is stopped")
            .description("Look for processes of the server of " + server.layout().directory())
            .neededIf(() -> server.isRunning())
            .action(step -> prove()));
  }

  void stopAndProve(StepContext step) throws InterruptedException {
    server.control().stop(step);
    prove();
  }

  private void prove() {
    List<Long> left = server.processes().all();
    if (!left.isEmpty()) {
      throw new EnvironmentException(
          "the server of %s is not stopped: processes %s still work there. Check %s, stop them, then run this again"
              .formatted(server.layout().directory(), left, server.layout().logFile()));
    }
  }
}
