package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Takes the heartbeat lease for the primary. */
final class HeartbeatLease {

  private final HeartbeatStore store;
  private final String self;
  private final Duration ttl;
  private final Supplier<Instant> wall;
  private final Supplier<String> nonces;

  HeartbeatLease(
      HeartbeatStore store,
      String self,
      Duration ttl,
      Supplier<Instant> wall,
      Supplier<String> nonces) {
    this.store = store;
    this.self = self;
    this.ttl = ttl;
    this.wall = wall;
    this.nonces = nonces;
  }

  /**
   * Takes the heartbeat lease, even from another holder, and names no candidates. Only the owner of
   * the role record may do this.
   *
   * @return the new grant; empty unless the store has confirmed it
   */
  Optional<Heartbeat> take() {
    return take(CandidateSet.NOBODY, Map.of());
  }

  /** Like {@link #take()}, for a holder that knows which replicas have its commits. */
  Optional<Heartbeat> take(CandidateSet deferred, Map<String, String> addresses) {
    Optional<Heartbeat> old = store.read();
    return old.map(found ->
            found.granted(self, ttl, wall.get(), nonces.get()).withDeferred(deferred, addresses))
        .filter(mine -> store.write(old.orElseThrow(), mine));
  }
}
