package io.ec2cluster.role;

import io.ec2cluster.config.Setting;

/** The options of {@code pool leave}. */
public record PoolLeaveOptions(
    @Setting(value = "even if no healthy replica is left for readers", defaultValue = "false")
        boolean allowEmpty) {}
