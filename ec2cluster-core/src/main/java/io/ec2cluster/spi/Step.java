package io.ec2cluster.spi;

import java.time.Duration;
import java.util.Optional;

/**
 * One named part of a plan. A run checks first and acts only if there is something to do. If a
 * later step fails, the step is undone if it can be. Immutable.
 *
 * @param name a few words, unique in the plan and stable, because reports and tests identify the
 *     step by it
 * @param description what the step will do, with the names and values that matter and never a
 *     secret; shown by {@code --dry-run}
 * @param check whether there is something to do; {@link Check.State#DECIDED_BY_ACT} by default
 * @param action what the step does
 * @param undo reverts the action if a later step fails or the run is interrupted; runs only if the
 *     step was begun
 * @param deadline how long the action may take; by default there is no limit, because the action's
 *     own waits are bounded
 */
public record Step(
    String name,
    String description,
    Check check,
    Action action,
    Optional<Action> undo,
    Optional<Duration> deadline)
    implements PlanItem {

  @Override
  public Step step() {
    return this;
  }

  /** A copy with another action. */
  public Step withAction(Action newAction) {
    return new Step(name, description, check, newAction, undo, deadline);
  }

  /** A copy with this undo action. */
  public Step withUndo(Action newUndo) {
    return new Step(name, description, check, action, Optional.of(newUndo), deadline);
  }

  /** Starts building a step. */
  public static Builder named(String name) {
    return new Builder(name);
  }

  /** A question about the present state, which changes nothing. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws InterruptedException;
  }

  /** Builds a step. Not thread-safe. */
  public static final class Builder {
    private final String name;
    private String description;
    private Check check = context -> Check.State.DECIDED_BY_ACT;
    private Optional<Action> undo = Optional.empty();
    private Optional<Duration> deadline = Optional.empty();

    private Builder(String name) {
      this.name = name;
      this.description = name;
    }

    /** What the step will do, for people. */
    public Builder description(String text) {
      this.description = text;
      return this;
    }

    /** Finds out whether there is something to do. */
    public Builder check(Check newCheck) {
      this.check = newCheck;
      return this;
    }

    /** The step is skipped if this holds when its turn comes, and runs otherwise. */
    public Builder doneIf(Condition done) {
      return check(context -> done.holds() ? Check.State.DONE : Check.State.NEEDED);
    }

    /** The opposite of {@link #doneIf}. */
    public Builder neededIf(Condition needed) {
      return doneIf(() -> !needed.holds());
    }

    /** Reverts the action if a later step fails. */
    public Builder undo(Action newUndo) {
      this.undo = Optional.of(newUndo);
      return this;
    }

    /** How long the action may take before it is interrupted. */
    public Builder deadline(Duration newDeadline) {
      this.deadline = Optional.of(newDeadline);
      return this;
    }

    /** Sets the action and builds the step. */
    public Step action(Action action) {
      return new Step(name, description, check, action, undo, deadline);
    }
  }
}
