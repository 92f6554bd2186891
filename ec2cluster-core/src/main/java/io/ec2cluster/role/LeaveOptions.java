package io.ec2cluster.role;

import io.ec2cluster.config.Setting;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code leave}. */
public record LeaveOptions(
    @Setting(
            value = "on the primary, once it is the only member: shut the cluster down",
            defaultValue = "false")
        boolean last,
    @Setting(
            value = "on the primary: hand over to the most advanced replica first",
            defaultValue = "false")
        boolean handover,
    @Setting(value = "even if no healthy replica is left for readers", defaultValue = "false")
        boolean allowEmpty,
    @Setting(
            "longest wait for the readers, by default until DNS has forgotten this node; and for the pooler's transactions, by default 1m")
        Optional<Duration> deadline) {}
