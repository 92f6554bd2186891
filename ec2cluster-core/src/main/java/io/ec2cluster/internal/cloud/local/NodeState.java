package io.ec2cluster.internal.cloud.local;

import com.google.common.base.Ascii;
import java.util.Optional;

/**
 * The state that a node has recorded for one cluster.
 *
 * @param epoch the boot in which it was recorded
 * @param phase the state
 * @param tool the ec2cluster process that works for the node; empty once the engine runs
 * @param engine the engine's process, if one runs and is known
 * @param address where the other nodes reach it, from the first run of its engine until it has left
 *     the cluster
 */
record NodeState(
    ProcessTable.Epoch epoch,
    Phase phase,
    Optional<ProcessTable.ProcessIdentity> tool,
    Optional<ProcessTable.ProcessIdentity> engine,
    Optional<String> address) {
  /** The state that a node last recorded. */
  enum Phase {
    /**
     * An ec2cluster process works for the node, and no engine was started since the boot or the
     * last stop.
     */
    WORKING,
    /** An engine is being started. */
    STARTING,
    /** An engine runs. */
    ENGINE,
    /** The engine is proven stopped. */
    STOPPED;

    String label() {
      return Ascii.toLowerCase(name());
    }
  }

  /** A node for which an ec2cluster process works, without an engine. */
  static NodeState working(ProcessTable.Epoch epoch, ProcessTable.ProcessIdentity tool) {
    return new NodeState(
        epoch, Phase.WORKING, Optional.of(tool), Optional.empty(), Optional.empty());
  }

  /**
   * The state when another ec2cluster process begins to work for this node. If an engine was
   * started since the last boot, that is kept, because the new process does not know its state yet.
   * Anything from before the boot is dropped.
   */
  NodeState continuedBy(ProcessTable.Epoch now, ProcessTable.ProcessIdentity newTool) {
    boolean started = phase == Phase.STARTING || phase == Phase.ENGINE;
    if (!started || !epoch.bootId().equals(now.bootId())) {
      return new NodeState(now, Phase.WORKING, Optional.of(newTool), Optional.empty(), address);
    }
    // A process id from another container has no meaning here, so the engine's process then counts
    // as unknown.
    Optional<ProcessTable.ProcessIdentity> known = epoch.equals(now) ? engine : Optional.empty();
    return new NodeState(now, phase, Optional.of(newTool), known, address);
  }
}
