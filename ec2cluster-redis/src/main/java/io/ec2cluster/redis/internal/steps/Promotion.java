package io.ec2cluster.redis.internal.steps;

import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.RuntimeConfig;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Turns a replica into a primary, and also finishes an interrupted promotion. The settings are
 * written first. If the server restarts before it is promoted, it is a primary with all its data,
 * and never again the replica of a primary that has less.
 */
public final class Promotion {
  private final Server server;
  private final Supplier<Assignment> assignment;

  public Promotion(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  public List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    steps.add(new SettingsSteps(server, Role.PRIMARY, assignment).step());
    steps.add(
        Step.named("promote redis")
            .description(
                "Let the server of " + server.layout().directory() + " follow nobody any more")
            .check(step -> isPromoted() ? Check.State.DONE : Check.State.NEEDED)
            .action(this::promote));
    steps.addAll(new VerifySteps(server, assignment).steps(Role.PRIMARY));
    return List.copyOf(steps);
  }

  private boolean isPromoted() {
    Optional<ServerInfo> info = server.ask();
    return info.isPresent() && info.get().role() == Role.PRIMARY;
  }

  private void promote(StepContext step) throws InterruptedException {
    if (!server.isRunning()) {
      new StartSteps(server, Role.PRIMARY, assignment).startPromoted(step);
    }
    step.await(
        "the server to answer",
        server.settings().startTimeout(),
        "redis.start-timeout",
        () -> server.control().hasAnswered() || !server.isRunning());
    try (ServerConnection connection = server.open()) {
      connection.ask("REPLICAOF", "NO", "ONE");
      applySettings(connection, step);
    } catch (ServerException refused) {
      throw new EnvironmentException(
          "promoting the server of %s: %s. Run this again to continue"
              .formatted(server.layout().directory(), refused.text()),
          refused);
    }
  }

  /**
   * From here on this is the only primary. Settings that it does not take are reported, but do not
   * fail the promotion.
   */
  private void applySettings(ServerConnection connection, StepContext step) {
    try {
      // Going back on a limit or policy that was given by CONFIG SET could evict keys at once.
      List<String> waiting =
          new RuntimeConfig(connection)
              .apply(
                  Maps.filterKeys(
                      server.serverSettings().common(), name -> !name.startsWith("maxmemory")));
      if (!waiting.isEmpty()) {
        step.note(
            "these settings wait for a new start of the server, which is left to you: "
                + String.join(", ", waiting));
      }
    } catch (ServerException | EnvironmentException refused) {
      step.note("not every setting was taken up: " + refused.getMessage());
    }
  }
}
