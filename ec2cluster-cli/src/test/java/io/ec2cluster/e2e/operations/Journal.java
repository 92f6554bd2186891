package io.ec2cluster.e2e.operations;

import com.google.errorprone.annotations.FormatMethod;
import io.ec2cluster.e2e.support.ToolResult;
import java.time.Instant;
import java.util.List;

/** Prints what happens in a run, with the times that the nodes' logs have too. */
final class Journal {
  private Journal() {}

  @FormatMethod
  static void note(String format, Object... values) {
    System.out.println(Instant.now() + " " + format.formatted(values));
  }

  /** Notes how a command has ended, and returns that. */
  static ToolResult note(Machine machine, List<String> command, ToolResult result) {
    note("%s: '%s' has ended with %d", machine, String.join(" ", command), result.exitCode());
    if (result.exitCode() != 0) {
      Advice.messages(result).forEach(message -> note("  %s", message));
    }
    return result;
  }

  static Instant in(long seconds) {
    return Instant.now().plusSeconds(seconds);
  }
}
