package io.ec2cluster.internal.primary.failover;

import java.util.Optional;

/**
 * The shared store of the heartbeat lease. Each call makes one attempt and takes at most one
 * second.
 */
public interface HeartbeatStore {
  /** The stored heartbeat lease; empty if no answer came in time. */
  Optional<Heartbeat> read();

  /**
   * Writes {@code next} if the store still holds {@code seen}.
   *
   * @return what the store holds afterwards; empty if that is unknown, in which case the write may
   *     still arrive
   */
  Optional<Heartbeat> replace(Heartbeat seen, Heartbeat next);

  /** Like {@link #replace}. Returns whether the store has confirmed {@code next}. */
  default boolean write(Heartbeat seen, Heartbeat next) {
    return next.isStoredAs(replace(seen, next));
  }

  /**
   * Whether, by the last answer, the role record is in this store too, as automatic failover needs.
   * Sends no requests.
   */
  boolean holdsRole();
}
