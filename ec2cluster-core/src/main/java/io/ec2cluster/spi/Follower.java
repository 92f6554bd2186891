package io.ec2cluster.spi;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * A replica as its primary sees it.
 *
 * @param instanceId its instance id, or else the name that the engine knows it by, such as {@code
 *     HOST:PORT}
 * @param connected whether it is connected now; false if the primary only keeps something for it,
 *     such as a replication slot
 * @param state the engine's own word, such as {@code streaming}
 * @param synchronous whether commits wait for it
 * @param lagBytes how many bytes it is behind in what it has applied, if known
 * @param slot the name of what the primary keeps for it, if anything, and how much data that
 *     retains
 * @param missingBytes how many bytes it has not received, which a takeover would lose; if known.
 *     Without it, or under another name than its instance id, a replica never takes over
 */
public record Follower(
    String instanceId,
    boolean connected,
    String state,
    boolean synchronous,
    OptionalLong lagBytes,
    Optional<String> slot,
    OptionalLong missingBytes) {
  /** A replica that applies changes as it receives them. */
  public Follower(
      String instanceId,
      boolean connected,
      String state,
      boolean synchronous,
      OptionalLong lagBytes,
      Optional<String> slot) {
    this(instanceId, connected, state, synchronous, lagBytes, slot, lagBytes);
  }
}
