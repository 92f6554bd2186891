package io.ec2cluster.internal.primary.failover;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A node's part while failover is only observed. The primary renews the heartbeat lease and the
 * replicas watch it. Nothing but the heartbeat lease is written. For use by one thread.
 */
public final class ObserveModeProtocol {

  private final String self;
  private final HeartbeatStore store;
  private final MachineClock clock;
  private final Supplier<String> nonces;
  private final HeartbeatLease lease;
  private final LeaseExpiryTimer expiry = new LeaseExpiryTimer();
  private Optional<Heartbeat> held = Optional.empty();

  /**
   * Creates an observer.
   *
   * @param ttl how long a heartbeat lease that this node takes must stay unchanged before a
   *     candidate may take it
   * @param wall the wall clock, for times that people read
   * @param nonces a fresh text for each write
   */
  public ObserveModeProtocol(
      String self,
      Duration ttl,
      HeartbeatStore store,
      MachineClock clock,
      Supplier<Instant> wall,
      Supplier<String> nonces) {
    this.self = self;
    this.store = store;
    this.clock = clock;
    this.nonces = nonces;
    this.lease = new HeartbeatLease(store, self, ttl, wall, nonces);
  }

  /**
   * Runs one round of the primary, which sends one heartbeat.
   *
   * @param candidates the nodes that would take over
   */
  public void lead(Set<String> candidates) {
    held.or(lease::take).ifPresent(mine -> beat(mine, candidates));
  }

  private void beat(Heartbeat mine, Set<String> candidates) {
    Heartbeat next = mine.renewed(candidates, nonces.get());
    Optional<Heartbeat> now = store.replace(mine, next);
    // Keep an earlier heartbeat of this node's grant, but never one of another grant.
    held = now.isPresent() ? now.filter(next::isSameGrant) : Optional.of(mine);
  }

  /**
   * Called when the agent ends but the engine keeps running. Withdraws the candidates, so that no
   * node takes over because of that.
   */
  public void onAgentExit() {
    if (held.isPresent() && !held.get().candidates().isEmpty()) {
      beat(held.get(), Set.of());
    }
    held = Optional.empty();
  }

  /**
   * Runs one round of a replica.
   *
   * @return the heartbeat lease if this node could take it now, otherwise empty
   */
  public Optional<Heartbeat> follow() {
    held = Optional.empty();
    Optional<Heartbeat> now = store.read();
    long moment = clock.nanos();
    now.ifPresent(found -> expiry.onHeartbeat(found, moment));
    return now.filter(found -> expiry.isOver(found, moment) && found.candidates().contains(self));
  }
}
