package io.ec2cluster.postgres;

import io.ec2cluster.config.Setting;

/** The options of {@code standby promote}. */
public record StandbyPromoteOptions(
    @Setting(
            value =
                "go on although the source is not known to have stopped, and give up the changes that have not arrived, and the rows of unlogged tables",
            defaultValue = "false")
        boolean acceptDataLoss) {}
