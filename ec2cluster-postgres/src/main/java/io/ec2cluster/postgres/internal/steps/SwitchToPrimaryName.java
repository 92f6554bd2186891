package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.postgres.internal.replication.HeldReplay;
import io.ec2cluster.postgres.internal.replication.StandbyConfig;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerControl;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Switches a replica from its primary's address to the primary's name, once the name is safe to
 * resolve. From then on the replica finds a new primary by itself. If the name is not safe in time,
 * the address stays until the next init.
 *
 * <p>By default this waits longer than {@code dns.settle}. On a node that runs the tool only at
 * boot, nothing else would switch to the name. With automatic failover it does not wait: the agent
 * switches later, and the replica could not take over meanwhile.
 */
final class SwitchToPrimaryName {
  private final Server server;
  private final Supplier<Assignment> assignment;
  private final StandbyConfig plan;

  SwitchToPrimaryName(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
    this.plan = new StandbyConfig(server);
  }

  /** Whether a running server can switch to another primary without a restart. */
  static boolean reloads(Server server) {
    return server.layout().version() >= StandbyConfig.RELOADS_CONNINFO;
  }

  void follow(StepContext step) throws InterruptedException {
    Optional<String> name = awaitName(step);
    if (name.isEmpty()) {
      step.skipped(
          "the replica connects to the primary by the address "
              + assignment.get().primary().address()
              + " for now, because DNS may still give an old answer for "
              + assignment.get().names().primary()
              + "; you need do nothing: the agent or the next 'ec2cluster init' switches to that name");
      return;
    }
    if (plan.writtenHost().equals(name)) {
      return;
    }
    new SettingsSteps(server, Role.REPLICA, assignment).write(step);
    applySettings(step);
    server.awaitStart(
        step,
        "the replica to stream from " + name.get(),
        () -> streamsFrom(name.get()) || HeldReplay.isWaiting(server));
  }

  /**
   * The receiver reports the host as primary_conninfo names it (documentation,
   * pg_stat_wal_receiver).
   */
  private boolean streamsFrom(String host) throws InterruptedException {
    return ServerState.ask(server)
        .flatMap(ServerState::sender)
        .filter(sender -> sender.host().equals(host))
        .isPresent();
  }

  private void applySettings(StepContext step) throws InterruptedException {
    ServerControl control = server.control();
    if (reloads(server)) {
      control.reload();
    } else {
      new StopSteps(server).stopAndProve(step);
      control.start(step);
    }
  }

  private Optional<String> awaitName(StepContext step) throws InterruptedException {
    Duration timeout = server.settings().nameTimeout();
    boolean hasAgent = server.context().settings().failover() == FailoverPolicy.AUTOMATIC;
    // An older name that is still wrong may stay so for long, and each wait holds the node's lock.
    boolean isNew =
        assignment
            .get()
            .primary()
            .publishedAt()
            .filter(at -> step.time().now().isBefore(at.plus(timeout)))
            .isPresent();
    if (hasAgent || timeout.isZero() || !isNew) {
      return plan.safeName(assignment.get());
    }
    try {
      step.await(
          "DNS to spread the primary's name, which takes about a minute",
          timeout,
          "postgres.name-timeout",
          () -> plan.safeName(assignment.get()).isPresent());
    } catch (DeadlineException notYet) {
      step.progress(String.valueOf(notYet.getMessage()));
    }
    return plan.safeName(assignment.get());
  }
}
