package io.ec2cluster.internal.os.process;

import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;

/** Words for how a program has failed, to follow its name in a message. */
public final class ExitText {
  private ExitText() {}

  /** Its exit code or that it ran out of time, and up to {@code lines} lines of its output. */
  public static String of(CommandResult result, int lines) {
    return of(result, lines, "did not end in time");
  }

  /** The same with the program's name and time limit; {@code hint} follows that limit. */
  public static String of(Command command, CommandResult result, int lines, String hint) {
    String late = "was not done within " + command.timeout().toSeconds() + " s" + hint;
    return command.arguments().get(0) + " " + of(result, lines, late);
  }

  private static String of(CommandResult result, int lines, String late) {
    String output = result.lastWords(lines);
    return (result.timedOut() ? late : "exited with code " + result.exitCode())
        + (output.isEmpty() ? "" : ": " + output);
  }
}
