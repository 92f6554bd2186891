package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Whether the service is healthy, according to the user's program if there is one. */
final class HealthCheck {
  private static final int ATTEMPTS = 3;
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final List<String> program;
  private final Duration timeout;
  private final Commands commands;

  HealthCheck(List<String> program, Duration timeout, Commands commands) {
    this.program = List.copyOf(program);
    this.timeout = timeout;
    this.commands = commands;
  }

  /** Whether there is a program to ask. */
  boolean isConfigured() {
    return !program.isEmpty();
  }

  String description() {
    return isConfigured()
        ? "'" + String.join(" ", program) + "' exits with 0"
        : "that says it runs";
  }

  /** Waits until the service is healthy. Returns at once if there is no program to ask. */
  void await(StepContext step) throws InterruptedException {
    if (!isConfigured()) {
      return;
    }
    TimeLimit limit = TimeLimit.of(step.time(), timeout, "elb.register-timeout");
    while (true) {
      CommandResult result = probe();
      if (result.succeeded()) {
        return;
      }
      if (limit.isOver()) {
        throw new EnvironmentException(
            "the service is not healthy %s after its restart (elb: register-timeout): '%s' %s"
                .formatted(
                    TimeLimit.rounded(timeout), String.join(" ", program), ExitText.of(result, 1)));
      }
      step.progress(limit.words("the service is not healthy yet: " + result.lastWords(1)));
      step.time().sleep(PAUSE);
    }
  }

  /** Whether the service is healthy now. */
  boolean isHealthy() throws InterruptedException {
    return probe().succeeded();
  }

  /** Why the service is not healthy; empty if one of a few attempts passes. */
  Optional<String> findFault(Time time) throws InterruptedException {
    CommandResult result = probe();
    for (int attempt = 1; attempt < ATTEMPTS && !result.succeeded(); attempt++) {
      time.sleep(PAUSE);
      result = probe();
    }
    return result.succeeded()
        ? Optional.empty()
        : Optional.of("'%s' %s".formatted(String.join(" ", program), ExitText.of(result, 1)));
  }

  private CommandResult probe() throws InterruptedException {
    return commands.run(Command.of(program));
  }
}
