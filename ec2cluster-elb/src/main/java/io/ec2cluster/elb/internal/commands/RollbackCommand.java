package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.elb.internal.commands.ReleaseNote.Stage;
import io.ec2cluster.elb.internal.ledger.Entry;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.host.RunnableProgram;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code elb rollback}: a restart of this instance in which the user's rollback command comes
 * first.
 */
public final class RollbackCommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(30);
  private static final int LAST_LINES = 5;

  private RollbackCommand() {}

  /** The options of {@code elb rollback}. */
  public record Options(
      @Setting(value = "the service, as its manager knows it", positional = true) String service,
      @Setting("set by 'elb roll': only if the roll with this id has changed this instance")
          Optional<String> roll) {}

  /** A roll that was killed may have left a command running here, so its successor waits. */
  public static Duration lockTimeout(Optional<String> roll) {
    return roll.isPresent() ? LOCK_TIMEOUT : Duration.ZERO;
  }

  public static Plan plan(OperationContext context, Options options) throws InterruptedException {
    RestartFactory factory = new RestartFactory(context, false);
    ReleaseNote note = new ReleaseNote(context, options.roll());
    Stage stage = note.stage();
    if (options.roll().isPresent() && stage == Stage.UNCHANGED) {
      // The roll may have taken the instance out all the same.
      return RegisterCommand.repair(context, new LedgerOptions(false));
    }
    requireCommand(factory.settings());
    factory.flagFile().requireAbsent("is there, so nothing was rolled back. Remove it to continue");
    List<String> command =
        factory.settings().rollback().stream()
            .map(word -> word.replace("{{service}}", options.service()))
            .toList();
    boolean staysOut = stage == Stage.CHANGED && isKeptOut(factory);
    return RestartCommand.plan(
        factory,
        factory.service(),
        new RestartCommand.RestartOptions(
            options.service(),
            Optional.empty(),
            staysOut,
            Optional.empty(),
            false,
            false,
            options.roll()),
        posts ->
            new Revert(
                context.commands(),
                command,
                note,
                options.roll().isEmpty() || stage != Stage.REVERTED));
  }

  /** Refuses a rollback command that is missing, or whose path leads to no program. */
  static void requireCommand(ElbSettings settings) {
    if (settings.rollback().isEmpty()) {
      throw new UsageException(
          "elb.rollback: found nothing, expected the command that brings back the previous release. Set it on every instance");
    }
    String program = settings.rollback().get(0);
    if (!program.contains("{{service}}")
        && RunnableProgram.look("elb.rollback", program, Machine.current()).verdict()
            != Finding.Verdict.OK) {
      throw new UsageException(
          "elb.rollback: found '%s', expected a program that this user may run, with each argument as an item of its own"
              .formatted(program));
    }
  }

  private static boolean isKeptOut(RestartFactory factory) throws InterruptedException {
    return factory.knownPosts().stream()
        .flatMap(post -> post.book().read().ledger().find(post.balancer().self()).stream())
        .anyMatch(entry -> entry.state() == Entry.State.KEPT_OUT);
  }

  private record Revert(Commands commands, List<String> command, ReleaseNote note, boolean due)
      implements ReleaseChange {
    @Override
    public String description() {
      return due ? "Run '" + String.join(" ", command) + "'. " : "";
    }

    @Override
    public void beforeRestart() throws InterruptedException {
      if (!due) {
        return;
      }
      note.write(Stage.CHANGING);
      CommandResult result = commands.run(Command.of(command).within(TIMEOUT));
      if (!result.succeeded()) {
        throw new EnvironmentException(
            "elb.rollback '%s' was expected to exit with code 0 within %s, but %s"
                .formatted(
                    String.join(" ", command),
                    TimeLimit.rounded(TIMEOUT),
                    ExitText.of(result, LAST_LINES)));
      }
      note.write(Stage.REVERTED);
    }

    @Override
    public void completed() {
      note.write(Stage.UNCHANGED);
    }
  }
}
