package io.ec2cluster.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A program that runs before or after a phase of an operation, or after a failed operation. In the
 * configuration file, the command alone is enough: {@code before-start: [/opt/db/mount]}.
 *
 * @param command its argument vector, run without a shell; empty for no hook
 * @param timeout how long it may take; {@code hooks.timeout} by default
 * @param policy what its failure means; by default {@link Policy#FAIL} before a phase and {@link
 *     Policy#WARN} otherwise
 */
public record Hook(
    @Setting(value = "argument vector of the program", shorthand = true) List<String> command,
    @Setting("how long it may take; else hooks.timeout") Optional<Duration> timeout,
    @Setting("what its failure means: fail or warn; else fail before a phase, warn elsewhere")
        Optional<Policy> policy) {
  /** What the failure of a hook means. */
  public enum Policy {
    /** The operation fails and undoes what it began. */
    FAIL,
    /** The report gets a note. */
    WARN
  }

  /** Refuses a blank program and a timeout that is not positive. */
  public Hook {
    command = List.copyOf(command);
    if (!command.isEmpty() && command.get(0).isBlank()) {
      throw new InvalidSettingException(
          "command", "found a blank program, expected an argument vector such as [/opt/db/mount]");
    }
    timeout.ifPresent(given -> checkTimeout(given));
  }

  static void checkTimeout(Duration timeout) {
    if (timeout.isZero() || timeout.isNegative()) {
      throw new InvalidSettingException(
          "timeout", "found " + timeout + ", expected more than 0s, such as 1m");
    }
  }
}
