package io.ec2cluster.internal.role.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Probe;
import java.util.Optional;

/**
 * Checks whether this node is fit to serve readers. The engine judges the lag: Postgres and Redis
 * in their {@code ReplicaLagCheck}.
 */
public final class ReplicaReadiness {
  private final EngineNode node;

  public ReplicaReadiness(EngineNode node) {
    this.node = node;
  }

  /**
   * Why this node should not serve readers now; empty if it is fit. It is fit if its engine
   * answers, runs as a replica and has no objection. An engine that cannot determine its lag is not
   * fit.
   */
  public Optional<String> unfit() {
    Probe probe = node.probe();
    if (probe.running() != Probe.Running.YES) {
      return Optional.of("its engine does not answer (" + probe.description() + ")");
    }
    if (role(probe).equals(Optional.of(Role.PRIMARY))) {
      return Optional.of("its engine runs as a primary (" + probe.description() + ")");
    }
    try {
      return node.unfitForReaders();
    } catch (EnvironmentException untold) {
      return Optional.of("its engine cannot be asked: " + untold.getMessage());
    }
  }

  /** Whether the engine is running as a replica. */
  public boolean runsAsReplica() {
    Probe probe = node.probe();
    return probe.running() == Probe.Running.YES && role(probe).equals(Optional.of(Role.REPLICA));
  }

  private Optional<Role> role(Probe probe) {
    return ServerStatus.role(node, probe);
  }
}
