package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Position;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The other nodes of the cluster. */
public interface Peers {
  /**
   * The nodes that could take over now: connected, eligible and not far behind. Sends no requests.
   */
  Set<String> fit();

  /**
   * Those of these nodes whose agents were lately known to watch the heartbeat lease. The others
   * would not take over, and would give no promise.
   */
  Set<String> attending(Set<String> instanceIds);

  /** The addresses of all servers that have ever been fit, as HOST:PORT by instance id. */
  Map<String, String> addresses();

  /** The position that the fit nodes must have, if it is known. Sends no requests. */
  Optional<Position> minimumPosition();

  /** Whether none of these nodes is further behind than a candidate may be. Sends no requests. */
  boolean areCaughtUp(Set<String> instanceIds);

  /**
   * Compares this node with the other candidates.
   *
   * @param heartbeat the heartbeat lease, which names the candidates
   * @param record the role record, which names the old primary
   */
  TakeoverPriority turn(Heartbeat heartbeat, RoleRecord record);

  /**
   * Asks candidates not to take over for {@code failover-after}, all at once.
   *
   * @return those that have promised it within a second
   */
  Set<String> promising(Set<String> instanceIds);

  /** The same for a {@link Waiver}. */
  Set<String> waiving(Set<String> instanceIds, Waiver waiver);

  /** The same for the word that they have promised nothing, so that this node may take over. */
  Set<String> approving(Set<String> instanceIds, Heartbeat heartbeat);

  /**
   * Keeps this replica from confirming more commits of the old primary. Returns whether that is
   * done.
   */
  boolean stopStreaming(Heartbeat heartbeat);

  /** Whether these nodes and this one are known to have an Availability Zone each. */
  boolean areInOwnZones(Set<String> instanceIds);

  /** What the back end proves about the owner's instance; nothing if it does not answer soon. */
  OwnerLife lifeOf(RoleRecord record);
}
