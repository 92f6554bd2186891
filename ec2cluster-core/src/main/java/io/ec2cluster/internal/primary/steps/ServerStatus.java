package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.store.config.NodeCopy;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.Standing;
import java.util.Optional;

/**
 * An observation of this node's engine.
 *
 * @param probe the engine's answer
 * @param role the role it runs in; if it does not say so, the role that it was last prepared for
 * @param unfit for a replica, why readers should not be sent here
 * @param closed whether it is a former primary that admits no client yet, however healthy it is
 */
public record ServerStatus(
    Probe probe, Optional<Role> role, Optional<String> unfit, boolean closed) {
  /** The status of a server that is not closed. */
  public ServerStatus(Probe probe, Optional<Role> role, Optional<String> unfit) {
    this(probe, role, unfit, false);
  }

  /** Observes the engine now. Its own timeouts limit how long this takes. */
  public static ServerStatus at(OperationContext context, EngineNode node) {
    Probe probe = node.probe();
    if (probe.running() != Running.YES) {
      return new ServerStatus(probe, Optional.empty(), Optional.empty());
    }
    Optional<Role> role = role(node, probe);
    return new ServerStatus(
        probe,
        role,
        role.equals(Optional.of(Role.REPLICA)) ? unfit(context, node) : Optional.empty(),
        StrandedClients.isClosed(node));
  }

  /** Whether the engine is running in this role. */
  public boolean runsAs(Role asked) {
    return probe.running() == Running.YES && role.equals(Optional.of(asked));
  }

  /** Whether the engine is running as a replica. */
  public static boolean runsAsReplica(EngineNode node) {
    Probe probe = node.probe();
    return probe.running() == Running.YES && role(node, probe).equals(Optional.of(Role.REPLICA));
  }

  public static Optional<Role> role(EngineNode node, Probe probe) {
    return probe.role().or(() -> node.standing().role()).or(() -> node.data().madeFor());
  }

  private static Optional<String> unfit(OperationContext context, EngineNode node) {
    if (new ManualPoolExclusion(context).isByHand()) {
      return Optional.of("taken out of the replica pool by hand ('ec2cluster pool leave')");
    }
    return NodeCopy.whyBehind(context).or(() -> objection(node));
  }

  /**
   * Why this node should not serve readers now; empty if it is fit. It is fit if its engine
   * answers, runs as a replica and has no objection. An engine that cannot determine its lag is not
   * fit.
   */
  public static Optional<String> unfitNow(EngineNode node) {
    Probe probe = node.probe();
    if (probe.running() != Running.YES) {
      return Optional.of("its engine does not answer (" + probe.description() + ")");
    }
    if (role(node, probe).equals(Optional.of(Role.PRIMARY))) {
      return Optional.of("its engine runs as a primary (" + probe.description() + ")");
    }
    return objection(node);
  }

  /** How this replica stays behind on purpose, so that nothing should wait for it to be fit. */
  public static Optional<Maintenance.Hold> hold(EngineNode node) {
    return node.maintenance().flatMap(engine -> Interruptible.ask(engine::hold));
  }

  /**
   * Why this replica is not fit for readers yet, unless it stays behind on purpose.
   *
   * @throws EnvironmentException if it lacks software, because waiting does not help then
   */
  public static Optional<String> unfitUnlessHeld(EngineNode node) {
    Optional<String> unfit = node.unfitForReaders().filter(why -> hold(node).isEmpty());
    Optional<String> missing =
        unfit.flatMap(any -> node.maintenance()).flatMap(server -> server.missingSoftware(false));
    if (missing.isPresent()) {
      throw new EnvironmentException(
          "this replica gets neither readers nor the role, because %s. Then run 'ec2cluster init' there"
              .formatted(missing.get()));
    }
    return unfit;
  }

  /** The engine judges the lag: Postgres and Redis in their {@code ReplicaPoolLagCheck}. */
  private static Optional<String> objection(EngineNode node) {
    try {
      return node.unfitForReaders();
    } catch (EnvironmentException untold) {
      return Optional.of("its engine cannot be asked: " + untold.getMessage());
    }
  }

  /** Whether the server is stopped, has a primary's data, and is of an engine without positions. */
  public static boolean isStoppedPrimaryWithoutPosition(EngineNode node) {
    return node.standing().answer() == Standing.Answer.UNTOLD
        && node.probe().running() == Probe.Running.NO
        && node.data().madeFor().equals(Optional.of(Role.PRIMARY));
  }

  /** Whether the server is down, and was not stopped in order. */
  public static boolean hasCrashed(EngineNode node) {
    return node.probe().running() == Probe.Running.NO && node.hasCrashed();
  }
}
