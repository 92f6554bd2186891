package io.ec2cluster.role;

import io.ec2cluster.config.Setting;

/** The options of {@code lease release}. */
public record LeaseReleaseOptions(
    @Setting(
            value =
                "also if the record names another node; you confirm that its server does not run as the primary",
            defaultValue = "false")
        boolean force) {}
