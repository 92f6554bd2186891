package io.ec2cluster.internal.agent.rules;

import java.time.Duration;

/**
 * The settings that the rules depend on.
 *
 * @param self this node's instance id
 * @param automatic whether {@code failover} is {@code automatic}
 * @param rejoins whether a former primary comes back by itself
 * @param failoverAfter the setting {@code failover-after}
 * @param sampleValid how long a sample of the server counts
 */
public record RuleSettings(
    String self,
    boolean automatic,
    boolean rejoins,
    Duration failoverAfter,
    Duration sampleValid) {}
