package io.ec2cluster.redis.internal.steps;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.replication.StalePrimaryGuard;
import io.ec2cluster.redis.internal.server.ClientGate;
import io.ec2cluster.redis.internal.server.RuntimeConfig;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.WriteQuorum;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Member;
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

  /** The server's process, noted just before the core admits this node. None if it is down. */
  private final Supplier<List<Long>> admitted;

  private final StartSteps start;

  public Promotion(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
    this.admitted = Suppliers.memoize(server.processes()::all);
    this.start = new StartSteps(server, Role.PRIMARY, assignment);
  }

  public List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    steps.add(writingSettings());
    steps.add(
        Step.named("promote redis")
            .description(
                "Let the server of " + server.layout().directory() + " follow nobody any more")
            .doneIf(() -> isPromoted())
            .action(this::promote));
    steps.addAll(new VerifySteps(server, assignment).steps(Role.PRIMARY));
    return List.copyOf(steps);
  }

  private Step writingSettings() {
    Step settings = new SettingsSteps(server, Role.PRIMARY, assignment).step();
    return Step.named(settings.name())
        .description(settings.description())
        .check(step -> {
          var _ = admitted.get();
          return settings.check().state(step);
        })
        .action(step -> {
          requireAdmittedData();
          settings.action().run(step);
        });
  }

  /**
   * A start that the boot guard has allowed for a replica may be under way, and get the settings.
   */
  private void requireAdmittedData() {
    if (admitted.get().isEmpty()) {
      start.requireData(this::outdatedFiles);
    }
    if (!server.processes().all().equals(admitted.get())) {
      throw new EnvironmentException(
          "the server has just stopped or started, and may have lost data. Run this again to continue");
    }
  }

  /** The core has compared the files with the former primary only if the server was down then. */
  private Optional<String> outdatedFiles() {
    StalePrimaryGuard guard = new StalePrimaryGuard(server);
    List<Member> members = assignment.get().members();
    return admitted.get().isEmpty()
        ? guard.findRefusalAgainst(members)
        : guard.findRefusal(members);
  }

  private boolean isPromoted() {
    try (ServerConnection connection = server.open()) {
      ServerInfo info = connection.info();
      return info.role() == Role.PRIMARY
          && !info.isLoading()
          && new ClientGate(server).isApplied(connection);
    } catch (ServerException notNow) {
      return false;
    }
  }

  private void promote(StepContext step) throws InterruptedException {
    if (!server.isRunning()) {
      start.startWith(step, this::outdatedFiles);
    }
    server.awaitStart(
        step, "the server to answer", () -> server.control().hasAnswered() || !server.isRunning());
    try (ServerConnection connection = server.open()) {
      new WriteQuorum(server).suspend(connection, step);
      connection.ask("REPLICAOF", "NO", "ONE");
      server.demotion().finish(connection);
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
      boolean suspended = new WriteQuorum(server).isSuspended();
      // Going back on a limit or policy that was given by CONFIG SET could evict keys at once.
      List<String> waiting =
          new RuntimeConfig(connection)
              .apply(
                  Maps.filterKeys(
                      server.serverSettings().common(),
                      name ->
                          !name.startsWith("maxmemory")
                              && !(suspended && WriteQuorum.isSetting(name))));
      if (!waiting.isEmpty()) {
        step.note(
            "these settings wait for a new start of the server, which is left to you: "
                + String.join(", ", waiting));
      }
    } catch (ServerException | EnvironmentException refused) {
      step.notDone("not every setting was taken up: " + refused.getMessage());
    }
  }
}
