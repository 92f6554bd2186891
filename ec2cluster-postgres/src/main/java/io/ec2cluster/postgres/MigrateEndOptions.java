package io.ec2cluster.postgres;

import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The options of {@code migrate abort} and {@code migrate finish}.
 *
 * @param passwordFile holds the password of the source's user, if that has changed
 * @param force whether the migration ends even if the source cannot be cleaned up, or was written
 *     to after the switch
 */
public record MigrateEndOptions(
    @Setting("file with the password of the source's user, if it has changed")
        Optional<Path> passwordFile,
    @Setting(
            value =
                "go on if the source cannot be cleaned up or was written to, and say what is left there",
            defaultValue = "false")
        boolean force) {}
