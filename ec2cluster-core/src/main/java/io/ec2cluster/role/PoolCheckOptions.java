package io.ec2cluster.role;

import io.ec2cluster.config.Setting;

/** The options of {@code pool check}. */
public record PoolCheckOptions(
    @Setting(
            value = "take an unhealthy replica out even if no healthy one is left for readers",
            defaultValue = "false")
        boolean allowEmpty) {
  /** The operation's id, which is also its name in the agent's settings. */
  public static final String OPERATION = "pool check";
}
