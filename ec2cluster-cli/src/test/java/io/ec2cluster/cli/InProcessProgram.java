package io.ec2cluster.cli;

import io.ec2cluster.Time;
import io.ec2cluster.cli.internal.output.Colours;
import io.ec2cluster.cli.internal.output.ProgressText;
import io.ec2cluster.cli.internal.output.Terminal;
import io.ec2cluster.cli.internal.relay.Invocation;
import io.ec2cluster.cli.internal.relay.SocketFile;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The shipped program as {@link Main} puts it together, but inside the test's process. */
public final class InProcessProgram {
  /** The standard error of the command for which a thread works. */
  private static final ThreadLocal<@Nullable PrintWriter> ERRORS = new InheritableThreadLocal<>();

  private final Path launcher;
  private final Invocation invocation;

  /** One command, which starts the program again through {@code launcher} if it has to. */
  public InProcessProgram(Path launcher, List<String> arguments, Map<String, String> environment) {
    this.launcher = launcher;
    this.invocation = Main.invocation(arguments, environment);
  }

  /** Whether a process with these arguments would offer the command to its node's agent. */
  public boolean wouldAskAgent() throws IOException {
    return RelayRules.isWorthAsking(invocation.arguments())
        && Files.exists(SocketFile.of(invocation).path());
  }

  /** Runs the command, and returns its exit code. The calling thread must not be used again. */
  public int run(PrintWriter out, PrintWriter err) {
    Map<String, String> environment = invocation.environment();
    Optional<String> version =
        Optional.ofNullable(Main.class.getPackage().getImplementationVersion());
    Core core =
        new InstalledCore(
            new InstalledEngines(
                Main.class.getClassLoader(), version, Optional.empty(), environment),
            environment,
            List.of(launcher.toString()),
            () -> invocation);
    Terminal terminal = new Terminal(out, err, false, false);
    Colours colours = Colours.of(terminal, environment);
    ProgressText progress = new ProgressText(terminal, colours, Time.system());
    divertLog(err);
    return new CommandLineProgram(
            core,
            version.orElse(""),
            terminal,
            colours,
            invocation.directory(),
            progress,
            Time.system())
        .run(invocation.arguments());
  }

  private static synchronized void divertLog(PrintWriter err) {
    ERRORS.set(err);
    if (!(System.err instanceof Log)) {
      System.setErr(new Log(System.err));
    }
  }

  /** Gives each command the entries that its threads log, as its own process would. */
  private static final class Log extends PrintStream {
    Log(PrintStream others) {
      super(others, true);
    }

    /** slf4j-simple writes each entry with this method. */
    @Override
    public void println(@Nullable String entry) {
      PrintWriter errors = ERRORS.get();
      if (errors == null) {
        super.println(entry);
      } else {
        errors.println(entry);
      }
    }
  }
}
