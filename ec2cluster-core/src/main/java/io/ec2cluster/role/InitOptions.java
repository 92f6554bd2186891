package io.ec2cluster.role;

import io.ec2cluster.config.Setting;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code init}. */
public record InitOptions(
    @Setting(
            "how long to wait until it is decided which node is the primary; by default the setting role-deadline")
        Optional<Duration> deadline,
    @Setting(
            value =
                "start a published primary that has lost its data without any, if its engine can; its replicas lose theirs too",
            defaultValue = "false")
        boolean acceptEmpty,
    @Setting(
            value =
                "start a published primary whose data may be older than its replicas'; they lose what it lacks",
            defaultValue = "false")
        boolean acceptDataLoss) {
  /** The defaults. */
  public static InitOptions defaults() {
    return new InitOptions(Optional.empty(), false, false);
  }
}
