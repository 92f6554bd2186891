package io.ec2cluster.internal.failover;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A node's part while failover is only observed. The primary renews the heartbeat lease and the
 * replicas watch it. Nothing but the heartbeat lease is written. For use by one thread.
 */
public final class ObserveModeProtocol {
  private static final CompletableFuture<Boolean> NOT_DONE =
      CompletableFuture.completedFuture(false);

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
   * @return whether the store has confirmed the heartbeat
   */
  public CompletableFuture<Boolean> lead(Set<String> candidates) {
    return held.isPresent()
        ? beat(held.get(), candidates)
        : lease
            .take()
            .thenCompose(mine -> mine.isPresent() ? beat(mine.get(), candidates) : NOT_DONE);
  }

  private CompletableFuture<Boolean> beat(Heartbeat mine, Set<String> candidates) {
    Heartbeat next = mine.renewed(candidates, nonces.get());
    return store
        .replace(mine, next)
        .thenApply(
            now -> {
              // Keep an earlier heartbeat of this node's grant, but never one of another grant.
              held = now.isPresent() ? now.filter(next::isSameGrant) : Optional.of(mine);
              return next.isStoredAs(now);
            });
  }

  /**
   * Called when the agent ends but the engine keeps running. Withdraws the candidates, so that no
   * node takes over because of that.
   */
  public void onAgentExit() {
    if (held.isPresent() && !held.get().candidates().isEmpty()) {
      boolean unused = beat(held.get(), Set.of()).join();
    }
    held = Optional.empty();
  }

  /**
   * Runs one round of a replica.
   *
   * @return the heartbeat lease if this node could take it now, otherwise empty
   */
  public CompletableFuture<Optional<Heartbeat>> follow() {
    held = Optional.empty();
    return store
        .read()
        .thenApply(
            now -> {
              long moment = clock.nanos();
              now.ifPresent(found -> expiry.onHeartbeat(found, moment));
              return now.filter(found -> expiry.isOver(found, moment))
                  .filter(found -> found.candidates().contains(self));
            });
  }
}
