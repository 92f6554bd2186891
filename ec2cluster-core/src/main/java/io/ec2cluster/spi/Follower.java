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
 */
public record Follower(
    String instanceId,
    boolean connected,
    String state,
    boolean synchronous,
    OptionalLong lagBytes,
    Optional<String> slot) {}
