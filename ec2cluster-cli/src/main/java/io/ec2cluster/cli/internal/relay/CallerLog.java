package io.ec2cluster.cli.internal.relay;

import io.ec2cluster.internal.os.threads.Caller;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** The agent's standard error. What is logged for a command goes to that command too. */
public final class CallerLog extends PrintStream {
  public CallerLog(PrintStream log) {
    super(log, true);
  }

  /** slf4j-simple writes each entry with this method. Only the agent's begin with the time. */
  @Override
  public void println(@Nullable String entry) {
    super.println(entry);
    if (entry != null) {
      Caller.find().ifPresent(caller -> caller.log(entry.substring(entry.indexOf(' ') + 1)));
    }
  }
}
