package io.ec2cluster.internal.failover;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The shared store of the heartbeat lease. Each call makes one attempt and takes at most one
 * second.
 */
public interface HeartbeatStore {
  /** The stored heartbeat lease; empty if no answer came in time. */
  CompletableFuture<Optional<Heartbeat>> read();

  /**
   * Writes {@code next} if the store still holds {@code seen}.
   *
   * @return what the store holds afterwards; empty if that is unknown, in which case the write may
   *     still arrive
   */
  CompletableFuture<Optional<Heartbeat>> replace(Heartbeat seen, Heartbeat next);

  /**
   * Whether, by the last answer, the role record is in this store too, as automatic failover needs.
   * Sends no requests.
   */
  boolean holdsRole();
}
