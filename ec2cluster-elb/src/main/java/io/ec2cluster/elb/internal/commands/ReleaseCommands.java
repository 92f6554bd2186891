package io.ec2cluster.elb.internal.commands;

import com.google.common.base.Ascii;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.host.NodeNote;
import io.ec2cluster.internal.os.host.RunnableProgram;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The user's commands that install a release, report it and undo it, on this instance. */
final class ReleaseCommands {
  static final String RELEASE = "{{release}}";

  /** No program can take such a name for an option, and no shell for more than a word. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._+~:/@=-]{0,199}");

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int ATTEMPTS = 3;
  private static final int LAST_LINES = 5;

  private final OperationContext context;
  private final ElbSettings settings;
  private final NodeNote previous;

  ReleaseCommands(OperationContext context) {
    this.context = context;
    this.settings = context.settings(ElbSettings.class);
    this.previous = new NodeNote(context, NodeFile.ELB_PREVIOUS.extension());
  }

  /** Refuses a release that could not be passed on, or not be recognised. */
  static void requireCheckable(String release, ElbSettings settings) {
    if (!NAME.matcher(release).matches()) {
      throw new UsageException(
          "--release: found '%s', expected up to 200 letters, digits and ._+~:/@=-, beginning with a letter or digit"
              .formatted(release.replaceAll("\\p{Cntrl}", "?")));
    }
    if (settings.version().isEmpty()) {
      throw new UsageException(
          "elb.version: found nothing, expected the command that prints the running release, which --release needs. Set it on every instance");
    }
  }

  /** Refuses a command whose path leads to no program. */
  static void requireProgram(String key, List<String> command) {
    if (!command.isEmpty()
        && !command.get(0).contains("{{")
        && RunnableProgram.look(key, command.get(0), Machine.current()).verdict()
            != Finding.Verdict.OK) {
      throw new UsageException(
          "%s: found '%s', expected a program that this user may run, with each argument as an item of its own"
              .formatted(key, command.get(0)));
    }
  }

  /** The command that installs a release; empty if the user does that. */
  List<String> deployment(String service, String release) {
    return settings.deploy().stream()
        .map(word -> word.replace(RELEASE, release).replace("{{service}}", service))
        .toList();
  }

  /** The command that brings back the previous release. */
  List<String> reversal(String service) {
    if (settings.rollback().isEmpty()) {
      return deployment(
          service,
          previous()
              .orElseThrow(() ->
                  new RefusedException(
                      "the previous release of this instance is not known, because it reported none before elb.deploy ran. Name one: 'ec2cluster elb roll %s --anew --release RELEASE'"
                          .formatted(service))));
    }
    return settings.rollback().stream().map(word -> word.replace("{{service}}", service)).toList();
  }

  /** The release that served before the last one was installed. */
  Optional<String> previous() {
    return previous.read().filter(NAME.asMatchPredicate());
  }

  /** Notes the release that serves now. A service that is down has none. */
  void notePrevious() throws InterruptedException {
    previous.write(serving().orElse(""));
  }

  /** The release that the service reports now; empty if it reports none. */
  Optional<String> serving() throws InterruptedException {
    CommandResult result = askVersion();
    return result.succeeded() ? Optional.of(result.output().strip()) : Optional.empty();
  }

  void forgetPrevious() {
    previous.delete();
  }

  List<String> versionCommand() {
    return settings.version().stream().map(context::render).toList();
  }

  /** Runs {@code elb.version}, a few times if it fails. */
  CommandResult askVersion() throws InterruptedException {
    CommandResult result = context.commands().run(Command.of(versionCommand()));
    for (int attempt = 1; attempt < ATTEMPTS && !result.succeeded(); attempt++) {
      context.time().sleep(PAUSE);
      result = context.commands().run(Command.of(versionCommand()));
    }
    return result;
  }

  /** Waits for the service to report a release, and throws if that is another one. */
  void requireServing(String release, StepContext step) throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), settings.registerTimeout(), "elb.register-timeout");
    CommandResult result = askVersion();
    while (!result.succeeded() && !limit.isOver()) {
      step.progress(limit.words("the service reports no release yet"));
      result = askVersion();
    }
    if (!result.succeeded() || !result.output().strip().equals(release)) {
      throw new EnvironmentException(
          "after the restart, elb.version was expected to print '%s', but %s"
              .formatted(
                  release,
                  result.succeeded()
                      ? "printed '" + Ascii.truncate(result.output().strip(), 200, "...") + "'"
                      : ExitText.of(result, 1)));
    }
  }

  /** Runs a command that changes the release on the disk. */
  void change(List<String> command) throws InterruptedException {
    CommandResult result = context.commands().run(Command.of(command).within(TIMEOUT));
    if (!result.succeeded()) {
      throw new EnvironmentException(
          "'%s' was expected to exit with code 0 within %s, but %s"
              .formatted(
                  String.join(" ", command),
                  TimeLimit.rounded(TIMEOUT),
                  ExitText.of(result, LAST_LINES)));
    }
  }

  static String describe(List<String> command) {
    return command.isEmpty() ? "" : "Run '" + String.join(" ", command) + "'. ";
  }
}
