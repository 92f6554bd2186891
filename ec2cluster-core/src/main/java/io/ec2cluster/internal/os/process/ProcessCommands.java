package io.ec2cluster.internal.os.process;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs programs as processes on this machine. A run ends when the program itself ends, even if it
 * leaves a server behind that keeps its streams open.
 *
 * <p>Output is appended to files. A script should therefore write to {@code >&2}; if it reopens
 * {@code /dev/stderr} with {@code >}, it truncates the earlier output.
 *
 * <p>A program that runs as another user gets that user's groups and home directory. From this
 * process's environment it inherits only {@code PATH}, the language and the time zone. Time limits
 * use the machine's own clock, because that is the one that programs see. Thread-safe.
 */
public final class ProcessCommands implements Commands {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessCommands.class);
  private static final Duration GRACE = Duration.ofSeconds(5);
  private static final Duration LONGEST = Duration.ofDays(365);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 100;

  private final CurrentUser self;
  private final Map<String, String> environment;
  private final Duration grace;

  /**
   * Creates it with the environment that programs inherit.
   *
   * @param environment the variables, usually those of this process
   */
  public ProcessCommands(Map<String, String> environment) {
    this(CurrentUser.current(), environment, GRACE);
  }

  /** For tests: with another identity, and another delay between SIGTERM and SIGKILL. */
  ProcessCommands(CurrentUser self, Map<String, String> environment, Duration grace) {
    this.self = self;
    this.environment = ImmutableMap.copyOf(environment);
    this.grace = grace;
  }

  @Override
  public CommandResult run(Command command) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before " + command.arguments());
    }
    PreparedCommand prepared = prepare(command);
    try (OutputFile output = OutputFile.create();
        OutputFile errors = OutputFile.create()) {
      Stopwatch watch = Stopwatch.createStarted();
      Process process = start(command, prepared, output, errors);
      boolean timedOut = !await(process, command, output, errors);
      // Java learns the exit code on another thread, a moment after the process has ended.
      boolean ended = !timedOut || process.waitFor(1, TimeUnit.SECONDS);
      CommandResult result =
          new CommandResult(
              ended ? process.exitValue() : 128 + 9,
              timedOut,
              command.wholeOutput() ? output.wholeText(command.arguments().get(0)) : output.text(),
              errors.text(),
              watch.elapsed());
      if (PreparedCommand.failedToStart(result.exitCode(), result.errors())) {
        throw notStarted(command, result.lastWords(1));
      }
      return result;
    }
  }

  PreparedCommand prepare(Command command) throws InterruptedException {
    PreparedCommand prepared = PreparedCommand.of(command, environment, otherAccount(command));
    LOG.debug("run {} in {}", prepared.arguments(), prepared.directory());
    return prepared;
  }

  /** The account of the command's user, if it is not this process's own. */
  private Optional<OsUser> otherAccount(Command command) throws InterruptedException {
    String user = command.user().orElse(self.user());
    if (user.equals(self.user())) {
      return Optional.empty();
    }
    if (!self.superuser()) {
      throw new EnvironmentException(
          "this process runs as user '%s' and cannot become '%s': run it as '%s' or as root"
              .formatted(self.user(), user, user));
    }
    Optional<OsUser> local = OsUser.findLocal(user);
    Optional<OsUser> account = local.isPresent() ? local : findElsewhere(user);
    if (account.isEmpty()) {
      throw new EnvironmentException(
          "there is no user '"
              + user
              + "' on this machine (looked in /etc/passwd and asked getent): create it, or"
              + " correct the setting that names it");
    }
    return account;
  }

  /**
   * Finds users that come from a directory service: getent(1) queries all sources in nsswitch.conf.
   */
  private Optional<OsUser> findElsewhere(String user) throws InterruptedException {
    if (PathLookup.standard().find("getent").isEmpty()) {
      return Optional.empty();
    }
    Command getent = Command.of(List.of("getent", "passwd", "--", user)).within(LOOKUP_TIMEOUT);
    return OsUser.parse(run(getent).output().strip());
  }

  private static Process start(
      Command command, PreparedCommand prepared, OutputFile output, OutputFile errors) {
    ProcessBuilder builder =
        prepared.builder().redirectOutput(output.redirect()).redirectError(errors.redirect());
    if (command.input().isEmpty()) {
      builder.redirectInput(new File("/dev/null"));
    }
    try {
      if (prepared.account().isPresent()) {
        output.giveTo(prepared.account().get());
        errors.giveTo(prepared.account().get());
      }
      Process process = builder.start();
      output.unlink();
      errors.unlink();
      command.input().ifPresent(text -> write(text, process));
      return process;
    } catch (IOException failure) {
      throw notStarted(command, String.valueOf(failure.getMessage()));
    }
  }

  /**
   * Writes on a separate thread, because a program that does not read its input would block this
   * one.
   */
  private static void write(String text, Process process) {
    DaemonThreads.start(
        "input-" + process.pid(),
        () -> {
          try (OutputStream input = process.getOutputStream()) {
            input.write(text.getBytes(StandardCharsets.UTF_8));
          } catch (IOException closed) {
            LOG.debug("process {} did not read all of its input", process.pid());
          }
        });
  }

  /**
   * Waits for the program to end. Ends it if it exceeds its time limit or this thread is
   * interrupted.
   */
  private boolean await(Process process, Command command, OutputFile output, OutputFile errors)
      throws InterruptedException {
    Duration bound = command.timeout().compareTo(LONGEST) > 0 ? LONGEST : command.timeout();
    long end = System.nanoTime() + bound.toNanos();
    try {
      for (long left = bound.toNanos(); left > 0; left = end - System.nanoTime()) {
        long check = Math.min(left, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        if (process.waitFor(check, TimeUnit.NANOSECONDS)) {
          return true;
        }
        if (!command.wholeOutput()) {
          output.trim();
        } else if (output.isTooLong()) {
          break;
        }
        errors.trim();
      }
    } catch (InterruptedException interrupted) {
      new ProcessTree(process.toHandle(), grace).end();
      throw interrupted;
    }
    new ProcessTree(process.toHandle(), grace).end();
    return false;
  }

  private static EnvironmentException notStarted(Command command, String why) {
    return new EnvironmentException(
        "cannot run "
            + command.arguments()
            + command.user().map(user -> " as user '" + user + "'").orElse("")
            + ": "
            + why);
  }
}
