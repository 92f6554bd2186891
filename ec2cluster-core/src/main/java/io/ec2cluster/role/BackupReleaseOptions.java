package io.ec2cluster.role;

import io.ec2cluster.config.Setting;

/** The options of {@code backup release}. */
public record BackupReleaseOptions(@Setting("the backup, as 'backup list' names it") String id) {}
