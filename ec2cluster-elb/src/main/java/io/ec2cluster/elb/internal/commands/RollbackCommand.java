package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.elb.internal.commands.ReleaseNote.Stage;
import io.ec2cluster.elb.internal.ledger.Entry;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code elb rollback}: a restart of this instance in which the user's rollback command comes
 * first.
 */
public final class RollbackCommand {
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(30);

  private RollbackCommand() {}

  /** The options of {@code elb rollback}. */
  public record Options(
      @Setting(value = "the service, as its manager knows it", positional = true) String service,
      @Setting("set by 'elb roll': only if the roll with this id has changed this instance")
          Optional<String> roll,
      @Setting(
              value =
                  "set by 'elb roll': if it has not reached this instance, run elb.rollback and restart nothing",
              defaultValue = "false")
          boolean unreached) {}

  /** A roll that was killed may have left a command running here, so its successor waits. */
  public static Duration lockTimeout(Optional<String> roll) {
    return roll.isPresent() ? LOCK_TIMEOUT : Duration.ZERO;
  }

  public static Plan plan(OperationContext context, Options options) throws InterruptedException {
    RestartFactory factory = new RestartFactory(context, false);
    ReleaseNote note = new ReleaseNote(context, options.roll());
    Stage stage = note.stage();
    if (options.unreached()) {
      return unreached(context, factory, note, options);
    }
    if (options.roll().isPresent() && stage == Stage.UNCHANGED) {
      // The roll may have taken the instance out all the same.
      return RegisterCommand.repair(context, new LedgerOptions(false));
    }
    requireCommand(factory.settings());
    factory.flagFile().requireAbsent("is there, so nothing was rolled back. Remove it to continue");
    ReleaseCommands commands = new ReleaseCommands(context);
    List<String> command = commands.reversal(options.service());
    // By hand, elb.rollback may undo a release that was installed without ec2cluster.
    boolean known = options.roll().isPresent() || factory.settings().rollback().isEmpty();
    Optional<String> expected =
        commands.previous().filter(_ -> known && !factory.settings().version().isEmpty());
    boolean staysOut = stage == Stage.CHANGED && isKeptOut(factory);
    // A roll's restart that was completed has proven the new release.
    Optional<String> rolled =
        expected.isPresent() && (stage == Stage.CHANGED || options.roll().isEmpty())
            ? commands.serving()
            : Optional.empty();
    boolean relative = !factory.settings().rollback().isEmpty();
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
            options.roll(),
            Optional.empty()),
        _ ->
            new Revert(
                commands,
                command,
                expected,
                rolled,
                relative,
                note,
                options.roll().isEmpty() || stage != Stage.REVERTED));
  }

  /** The service still runs the old release, but its next start would take the one on the disk. */
  private static Plan unreached(
      OperationContext context, RestartFactory factory, ReleaseNote note, Options options) {
    if (options.roll().isEmpty()) {
      throw new UsageException("--unreached: found without --roll, expected both or neither");
    }
    if (note.exists() || !factory.settings().deploy().isEmpty()) {
      return Plan.empty();
    }
    requireCommand(factory.settings());
    factory.flagFile().requireAbsent("is there, so nothing was rolled back");
    ReleaseCommands commands = new ReleaseCommands(context);
    List<String> command = commands.reversal(options.service());
    return Plan.builder()
        .step(
            Step.named("take the release off the disk")
                .description(ReleaseCommands.describe(command) + "Restart nothing")
                .action(_ -> {
                  commands.change(command);
                  note.write(Stage.UNCHANGED);
                }))
        .build();
  }

  /** Refuses a rollback command that is missing, or whose path leads to no program. */
  static void requireCommand(ElbSettings settings) {
    if (!settings.rollsBack()) {
      throw new UsageException(
          "elb.rollback: found nothing, expected the command that brings back the previous release. Set it on every instance");
    }
    ReleaseCommands.requireProgram("elb.rollback", settings.rollback());
  }

  private static boolean isKeptOut(RestartFactory factory) throws InterruptedException {
    return factory.knownPosts().stream()
        .flatMap(post -> post.book().read().ledger().find(post.balancer().self()).stream())
        .anyMatch(entry -> entry.state() == Entry.State.KEPT_OUT);
  }

  /**
   * The way back to the previous release.
   *
   * @param expected the previous release, if it is known
   * @param rolled the new release, if it is proven to serve
   * @param relative whether the command goes back one release from whatever the disk has
   * @param due whether the command has yet to succeed
   */
  private record Revert(
      ReleaseCommands commands,
      List<String> command,
      Optional<String> expected,
      Optional<String> rolled,
      boolean relative,
      ReleaseNote note,
      boolean due)
      implements ReleaseChange {
    @Override
    public String description() {
      return due ? ReleaseCommands.describe(command) : "";
    }

    /** A deployment may fail or succeed without a change, and a command may fail after its work. */
    @Override
    public boolean mayBeInPlace() throws InterruptedException {
      return due
          && relative
          && expected.isPresent()
          && (note.stage() == Stage.DEPLOYING
              || note.stage() == Stage.REVERTING
              || commands.serving().equals(expected));
    }

    @Override
    public boolean mayServe() throws InterruptedException {
      if (expected.isEmpty()) {
        return true;
      }
      Optional<String> serving = commands.serving();
      return serving.equals(expected) || (serving.isPresent() && serving.equals(rolled));
    }

    @Override
    public void beforeRestart() throws InterruptedException {
      if (!due) {
        return;
      }
      note.write(Stage.REVERTING);
      commands.change(command);
      note.write(Stage.REVERTED);
    }

    @Override
    public void verify(StepContext step) throws InterruptedException {
      if (expected.isPresent()) {
        commands.requireServing(expected.get(), step);
      }
    }

    @Override
    public void completed() {
      note.write(Stage.UNCHANGED);
    }
  }
}
