package io.ec2cluster.postgres;

import io.ec2cluster.config.Setting;

/** The options of {@code standby start}. */
public record StandbyStartOptions(
    @Setting(
            value = "go on although no standby has marked this cluster as replaced",
            defaultValue = "false")
        boolean acceptDataLoss,
    @Setting(
            value = "take a fresh copy from the repository, and keep the data aside",
            defaultValue = "false")
        boolean reclone) {}
