package io.ec2cluster.role;

import io.ec2cluster.config.Setting;

/** The options of {@code backup now}. */
public record BackupOptions(
    @Setting(value = "take a full one that stays until 'backup release'", defaultValue = "false")
        boolean keep) {}
