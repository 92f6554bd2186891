package io.ec2cluster.internal.os.process;

import com.google.common.base.Splitter;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.text.DurationText;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A program that is named in the configuration.
 *
 * @param setting the setting that names it, for messages
 * @param arguments its argument vector; empty if it is not configured
 * @param timeout how long it may take
 * @param timeoutSetting the setting for the time limit, for messages
 */
public record ConfiguredProgram(
    String setting, List<String> arguments, Duration timeout, String timeoutSetting) {
  private static final int NOTED_LINES = 20;
  private static final int OUTPUT_TAIL_LINES = 10;

  /** Whether it is configured. */
  public boolean isGiven() {
    return !arguments.isEmpty();
  }

  /**
   * Runs the program, which must succeed. Its last lines of output become notes in the report.
   *
   * @throws DeadlineException if it took too long
   * @throws EnvironmentException if it could not be started, or failed
   */
  public void run(Commands commands, Map<String, String> environment, StepContext step)
      throws InterruptedException {
    CommandResult result = ask(commands, environment);
    if (result.timedOut()) {
      throw new DeadlineException(
          "%s did not end within %s (%s) and was ended, with what it had started%s"
              .formatted(this, DurationText.format(timeout), timeoutSetting, outputTail(result)));
    }
    if (result.exitCode() != 0) {
      throw new EnvironmentException(
          ("%s exited with code %s: expected 0%s. Correct the cause and run the same "
                  + "command again")
              .formatted(this, result.exitCode(), outputTail(result)));
    }
    note(result.output(), step);
    note(result.errors(), step);
  }

  /** Runs the program. A non-zero exit code is not an error. */
  public CommandResult ask(Commands commands, Map<String, String> environment)
      throws InterruptedException {
    return commands.run(Command.of(arguments).withEnvironment(environment).within(timeout));
  }

  private void note(String output, StepContext step) {
    List<String> lines =
        Splitter.on('\n').splitToStream(output).filter(line -> !line.isBlank()).toList();
    lines
        .subList(Math.max(0, lines.size() - NOTED_LINES), lines.size())
        .forEach(line -> step.note(setting + ": " + line));
  }

  private static String outputTail(CommandResult result) {
    String message = result.lastWords(OUTPUT_TAIL_LINES);
    return message.isBlank() ? "; it printed nothing" : "; its last output: " + message;
  }

  /** The setting and the arguments, for messages and plans. */
  @Override
  public String toString() {
    return setting + " " + arguments;
  }
}
