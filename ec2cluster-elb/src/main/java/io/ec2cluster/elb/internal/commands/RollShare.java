package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.RefusedException;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.elb.internal.roll.RollJournal;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * This instance's part in a roll. It learns from the journal that the roll has stopped, because
 * ending {@code ssh} does not end the command behind it.
 *
 * @param journal that of the roll which waits for this restart, if there is one
 * @param note empty if the roll has no rollback
 * @param release the release to install and to expect, if one is named
 * @param deployment the command that installs it, if there is one
 * @param begun whether this run has noted the previous release, and may have changed the disk
 */
record RollShare(
    Optional<RollJournal> journal,
    Optional<ReleaseNote> note,
    ReleaseCommands commands,
    Optional<String> release,
    List<String> deployment,
    AtomicBoolean begun)
    implements ReleaseChange {
  /** A restart that begins this long after the stop is a user's, not a late one of the roll. */
  private static final Duration LATEST_START = Duration.ofMinutes(1);

  static RollShare of(
      OperationContext context,
      RestartFactory factory,
      List<Post> posts,
      RestartCommand.RestartOptions options) {
    Optional<String> roll = options.roll();
    ReleaseCommands commands = new ReleaseCommands(context);
    List<String> deployment =
        options
            .release()
            .map(name -> commands.deployment(options.service(), name))
            .orElse(List.of());
    if (options.release().isPresent()) {
      ReleaseCommands.requireCheckable(options.release().get(), factory.settings());
      ReleaseCommands.requireProgram("elb.deploy", factory.settings().deploy());
      ReleaseCommands.requireProgram("elb.version", commands.versionCommand());
    }
    if (roll.isPresent()) {
      RollbackCommand.requireCommand(factory.settings());
    }
    Optional<ReleaseNote> note = roll.map(id -> new ReleaseNote(context, roll));
    for (Post post : posts) {
      RollJournal journal = factory.journal(post.balancer().id());
      if (journal
          .read()
          .filter(state -> state.id().equals(roll))
          .filter(state -> roll.isPresent() || awaits(state, post.balancer().self(), factory.now()))
          .isPresent()) {
        return new RollShare(
            Optional.of(journal),
            note,
            commands,
            options.release(),
            deployment,
            new AtomicBoolean());
      }
    }
    if (roll.isPresent()) {
      throw new RefusedException(
          "--roll: found no roll %s under way in this instance's load balancers: nothing was restarted. It has ended, or elb.load-balancers differs between the instances"
              .formatted(roll.get()));
    }
    return new RollShare(
        Optional.empty(), note, commands, options.release(), deployment, new AtomicBoolean());
  }

  private static boolean awaits(RollJournal.State state, String self, long now) {
    return state.pending().contains(self)
        && (state.stopped() == 0 || now - state.stopped() < LATEST_START.toSeconds());
  }

  @Override
  public boolean isCancelled() {
    return journal.flatMap(RollJournal::read).filter(state -> state.stopped() > 0).isPresent();
  }

  @Override
  public String description() {
    return ReleaseCommands.describe(deployment);
  }

  @Override
  public boolean deploys() {
    return !deployment.isEmpty();
  }

  @Override
  public void beforeRestart() throws InterruptedException {
    // A second attempt of the same roll would find the new release.
    if (note.filter(ReleaseNote::exists).isEmpty()) {
      if (release.isPresent()) {
        commands.notePrevious();
      } else if (note.isPresent()) {
        commands.forgetPrevious();
      }
    }
    begun.set(true);
    if (!deployment.isEmpty()) {
      note.ifPresent(own -> own.write(ReleaseNote.Stage.DEPLOYING));
      commands.change(deployment);
    }
    note.ifPresent(own -> own.write(ReleaseNote.Stage.CHANGING));
  }

  @Override
  public boolean mayServe() throws InterruptedException {
    if (release.isEmpty() || !begun.get()) {
      return true;
    }
    Optional<String> serving = commands.serving();
    return serving.isPresent() && (serving.equals(release) || serving.equals(commands.previous()));
  }

  @Override
  public void verify(StepContext step) throws InterruptedException {
    if (release.isPresent()) {
      commands.requireServing(release.get(), step);
    }
  }

  @Override
  public void completed() {
    note.ifPresent(own -> own.write(ReleaseNote.Stage.CHANGED));
  }
}
