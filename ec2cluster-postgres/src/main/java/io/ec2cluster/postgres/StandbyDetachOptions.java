package io.ec2cluster.postgres;

import io.ec2cluster.config.Setting;

/** The options of {@code standby detach}. */
public record StandbyDetachOptions(
    @Setting(
            value =
                "on a cluster that is no standby: forget the other one, and remove its mark. Both can then take writes",
            defaultValue = "false")
        boolean force) {}
