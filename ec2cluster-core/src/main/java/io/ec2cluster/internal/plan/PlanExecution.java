package io.ec2cluster.internal.plan;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.Outcome;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.internal.os.text.StepTitles;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Choice;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.PlanItem;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** One run of a plan. For a single use by one thread. */
final class PlanExecution {

  private final ProgressListener listener;
  private final UninterruptedWork shield;
  private final StepJournal journal;
  private final Deque<Step> begun = new ArrayDeque<>();
  private final Deque<Plan.Finalizer> finalizers = new ArrayDeque<>();
  private Optional<RunFailure> failure = Optional.empty();
  private String failedStep = "";

  PlanExecution(StepJournal journal, ProgressListener listener, UninterruptedWork shield) {
    this.listener = listener;
    this.shield = shield;
    this.journal = journal;
  }

  RunResult run(Plan plan) {
    runItems(plan);
    // Cleared during the clean-up and set again afterwards, so that the caller can see it.
    boolean interrupted = Thread.interrupted();
    listener.cleanUpStarted();
    if (failure.isPresent()) {
      begun.forEach(this::takeBack);
    }
    finalizers.forEach(this::finish);
    listener.cleanUpEnded();
    boolean wasInterrupted = failure.isPresent() && failure.get().outcome() == Outcome.INTERRUPTED;
    if (interrupted || wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return journal.result(
        failure.map(RunFailure::outcome).orElse(Outcome.DONE),
        message(),
        failure.map(RunFailure::cause));
  }

  /** Runs the items of a plan. Returns whether all succeeded. */
  private boolean runItems(Plan plan) {
    plan.finalizers().forEach(finalizers::push);
    for (PlanItem item : plan.items()) {
      if (!runStep(item.step()) || (item instanceof Choice choice && !runBranch(choice))) {
        return false;
      }
    }
    return true;
  }

  private boolean runBranch(Choice choice) {
    Optional<Plan> branch = Optional.empty();
    try {
      String label = choice.chosen().get();
      branch = Optional.ofNullable(choice.branches().get(label));
      if (branch.isEmpty()) {
        throw new IllegalStateException(
            "no branch '" + label + "' among " + choice.branches().keySet());
      }
    } catch (RuntimeException | Error undecided) {
      fail(choice.step().name(), RunFailure.of(undecided, false));
    }
    return branch.isPresent() && runItems(branch.get());
  }

  private boolean runStep(Step step) {
    RunContext context = journal.begin(step.name(), step.description());
    try {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (step.check().state(context) == Check.State.DONE) {
        journal.end(StepOutcome.ALREADY_SO, "");
        return true;
      }
      begun.push(step);
      act(step, context);
      if (context.isDone()) {
        journal.markActed();
      }
      journal.end(context.isDone() ? StepOutcome.DONE : StepOutcome.NOT_DONE, context.left());
      return true;
    } catch (InterruptedException | RuntimeException | Error thrown) {
      RunFailure found = RunFailure.of(thrown, Thread.currentThread().isInterrupted());
      StepOutcome outcome =
          found.outcome() == Outcome.INTERRUPTED ? StepOutcome.INTERRUPTED : StepOutcome.FAILED;
      boolean refused = found.outcome() == Outcome.REFUSED || found.outcome() == Outcome.BAD_USAGE;
      if (step.equals(begun.peek()) && !refused) {
        journal.markActed();
      }
      journal.end(outcome, found.message());
      fail(step.name(), found);
      return false;
    }
  }

  private static void act(Step step, RunContext context) throws InterruptedException {
    if (step.deadline().isEmpty()) {
      step.action().run(context);
      return;
    }
    Duration bound = step.deadline().get();
    StepDeadline deadline = StepDeadline.start(bound);
    try {
      step.action().run(context.bounded(bound));
    } catch (DeadlineException precise) {
      throw precise;
    } catch (InterruptedException | RuntimeException stopped) {
      if (deadline.end()) {
        throw DeadlineClock.overdue(step.name(), bound);
      }
      throw stopped;
    } finally {
      // If the action completed just as the deadline passed, it counts as done.
      deadline.end();
    }
  }

  private void takeBack(Step step) {
    if (step.undo().isPresent()) {
      RunContext context = journal.begin(step.name(), "take back: " + step.description());
      Optional<RunFailure> failed = shielded(step.undo().get(), context);
      journal.end(
          failed.isEmpty() && context.isDone() ? StepOutcome.UNDONE : StepOutcome.UNDO_FAILED,
          failed.map(RunFailure::message).orElse(""));
    }
  }

  private void finish(Plan.Finalizer finalizer) {
    RunContext context = journal.begin(finalizer.name(), finalizer.name());
    Optional<RunFailure> failed = shielded(finalizer.action(), context);
    StepOutcome ended = context.isDone() ? StepOutcome.DONE : StepOutcome.NOT_DONE;
    journal.end(
        failed.isEmpty() ? ended : StepOutcome.FAILED,
        failed.map(RunFailure::message).orElse(context.left()));
    failed.ifPresent(found -> fail(finalizer.name(), found));
  }

  private Optional<RunFailure> shielded(Action action, RunContext context) {
    return shield.run(() -> action.run(context)).map(thrown -> RunFailure.of(thrown, false));
  }

  /** Keeps only the first failure as the result. Later ones appear only in the list of steps. */
  private void fail(String step, RunFailure found) {
    if (failure.isEmpty()) {
      failure = Optional.of(found);
      failedStep = step;
    }
  }

  private String message() {
    if (failure.isEmpty()) {
      long done = journal.count(StepOutcome.DONE);
      long already = journal.count(StepOutcome.ALREADY_SO);
      long left = journal.count(StepOutcome.NOT_DONE);
      return done + left == 0
          ? "already so: nothing was to be done"
          : "done: %d steps, %d of them already so%s"
              .formatted(
                  done + already + left, already, left == 0 ? "" : ", " + left + " not done");
    }
    StringBuilder text = new StringBuilder();
    text.append("'")
        .append(StepTitles.of(failedStep))
        .append("': ")
        .append(failure.get().message());
    append(text, "taken back", StepOutcome.UNDONE);
    append(text, "NOT taken back", StepOutcome.UNDO_FAILED);
    return text.toString();
  }

  private void append(StringBuilder text, String label, StepOutcome outcome) {
    String names = journal.names(outcome);
    if (!names.isEmpty()) {
      text.append("; ").append(label).append(": ").append(names);
    }
  }
}
