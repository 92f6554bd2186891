package io.ec2cluster.role;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.config.text.SafeText;
import io.ec2cluster.internal.util.Timestamps;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** The options of {@code restore}. */
public record RestoreOptions(
    @Setting("latest, or a time with its zone, such as 2026-01-31T12:00:00Z") String to,
    @Setting(
            value = "discard what was written after that time, on all nodes",
            defaultValue = "false")
        boolean acceptDataLoss,
    @Setting("leave the cluster alone, and start a separate server in this new folder")
        Optional<Path> into) {
  /** Refuses a time that is ambiguous. */
  public RestoreOptions {
    Optional<Instant> unused = parse(to);
  }

  /** A restore of the whole cluster. */
  public RestoreOptions(String to, boolean acceptDataLoss) {
    this(to, acceptDataLoss, Optional.empty());
  }

  /** The time; empty for the latest state. */
  public Optional<Instant> time() {
    return parse(to);
  }

  private static Optional<Instant> parse(String text) {
    Optional<Instant> time = Timestamps.parse(text);
    if (time.isEmpty() && !text.equals("latest")) {
      throw new InvalidSettingException(
          "to",
          "found "
              + SafeText.of(text)
              + ", expected latest, or a date and time with its zone, such as 2026-01-31T12:00:00Z or '2026-01-31 13:00:00 +01'. Give an ambiguous zone such as CST as a number");
    }
    return time;
  }
}
