package io.ec2cluster.role;

import io.ec2cluster.config.Setting;

/** The options of {@code restart}. */
public record RestartOptions(
    @Setting(
            value = "every member, one after the other, with a handover before the primary's turn",
            defaultValue = "false")
        boolean all,
    @Setting(
            value = "only servers whose settings or program wait for a restart",
            defaultValue = "false")
        boolean pending,
    @Setting(
            value =
                "go on although something that the server's files lack is lost, such as Redis's CONFIG SET",
            defaultValue = "false")
        boolean acceptDataLoss) {}
