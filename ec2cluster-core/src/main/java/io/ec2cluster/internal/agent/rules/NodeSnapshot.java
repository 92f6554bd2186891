package io.ec2cluster.internal.agent.rules;

import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What the agent knows about its node at one moment. All times are readings of the monotonic clock.
 * A snapshot chooses an action but proves nothing: each plan takes the node's lock and checks
 * again.
 *
 * @param reading the last reading of the role record that succeeded
 */
public record NodeSnapshot(
    long now, Server server, Optional<Reading> reading, Lease failover, Set<Request> requests) {

  public NodeSnapshot {
    requests = Set.copyOf(requests);
  }

  /**
   * A sample of the server.
   *
   * @param begun when the probe began
   * @param since when the first probe began that has found this state
   * @param unfit whether it is a replica that readers should not be sent to
   * @param fenced whether it is down and its write lease is over
   * @param crashedAs the role that the data of a crashed server was prepared for
   */
  public record Server(
      ServerState state,
      long begun,
      long since,
      boolean unfit,
      boolean fenced,
      Optional<Role> crashedAs,
      Notes notes) {

    /** A server of which nothing is known. */
    public static Server unknown(long now) {
      return new Server(ServerState.UNKNOWN, now, now, false, false, Optional.empty(), Notes.NONE);
    }

    /** The same sample, which continues an earlier one if that has found the same state. */
    public Server after(Server earlier) {
      return earlier.state == state
          ? new Server(state, begun, earlier.since, unfit, fenced, crashedAs, notes)
          : this;
    }
  }

  /**
   * What the state directory says about this node.
   *
   * @param epoch the last epoch that its server followed; empty if it is no member
   * @param demoted whether ec2cluster has stopped the server so that it can rejoin
   * @param stuck whether {@code status} says why the agent cannot bring the server back
   */
  public record Notes(OptionalLong epoch, boolean demoted, boolean stuck) {
    public static final Notes NONE = new Notes(OptionalLong.empty(), false, false);
  }

  /**
   * A reading of the role record.
   *
   * @param record empty if there is none
   * @param afterFailure whether the attempt before it has failed
   */
  public record Reading(Optional<RoleRecord> record, long begun, boolean afterFailure) {}

  /**
   * This node's part in automatic failover.
   *
   * @param role the role record by which this node may accept writes; empty if it may not
   * @param candidates how many nodes may take over from this one, also by a heartbeat whose answer
   *     is missing
   * @param heartbeat the heartbeat lease as last seen
   * @param changed when that write of the heartbeat lease was first seen
   * @param paused whether a person has paused failover
   */
  public record Lease(
      Optional<RoleRecord> role,
      int candidates,
      Optional<Heartbeat> heartbeat,
      long changed,
      boolean paused) {
    public static final Lease NONE = new Lease(Optional.empty(), 0, Optional.empty(), 0, false);

    /** Whether this node may accept writes. */
    public boolean leads() {
      return role.isPresent();
    }

    /** Of the {@link #candidates}, as many as the store is known to name. */
    public int confirmedCandidates() {
      return Math.min(candidates, heartbeat.map(last -> last.candidates().size()).orElse(0));
    }
  }

  /** Work that others have asked for. */
  public enum Request {
    /** This node has taken the role, and its server does not have it yet. */
    PROMOTION,

    /** A takeover is not in the list of takeovers yet. */
    HISTORY,
    /** A request asks this primary to hand over. */
    HANDOVER,
    /** A request asks for a restart, or for the check before one. */
    RESTART,
    /** The server was stopped for planned work, and is not noted as back. */
    RETURN,
    TASK
  }
}
