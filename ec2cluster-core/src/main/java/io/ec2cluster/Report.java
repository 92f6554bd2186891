package io.ec2cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a change. {@code --output json} writes a report with the same member names, in
 * camel case; that form is stable and leaves out the conclusion.
 *
 * @param engine the engine's id
 * @param operation the operation's id
 * @param cluster the cluster
 * @param instance this node's instance id, if it has one
 * @param role the node's role after the operation, if it was decided
 * @param epoch the epoch of the role record
 * @param outcome the kind of outcome
 * @param message what happened, in words; for a failure what was found, what was expected, and what
 *     to do
 * @param dryRun whether this was a dry run, which changes nothing
 * @param steps the steps in the order in which they ran
 * @param notes what the user should know
 * @param conclusion who has which role now and what the user may do next, after a change that
 *     succeeded; otherwise empty
 */
public record Report(
    String engine,
    String operation,
    Optional<String> cluster,
    Optional<String> instance,
    Optional<String> role,
    OptionalLong epoch,
    Outcome outcome,
    String message,
    boolean dryRun,
    List<StepReport> steps,
    List<String> notes,
    Optional<String> conclusion) {
  private static final int INCOMPLETE = 10;

  /** Copies the lists. */
  public Report {
    steps = List.copyOf(steps);
    notes = List.copyOf(notes);
  }

  /**
   * What is missing of the result that was asked for, although the operation has run to its end.
   * The list is empty after a failure, and for a node that has its role after {@code init}.
   */
  public List<String> left() {
    if (outcome != Outcome.DONE || (operation.equals("init") && role.isPresent())) {
      return List.of();
    }
    return steps.stream()
        .filter(step -> step.outcome() == StepOutcome.NOT_DONE)
        .flatMap(step -> step.detail().lines())
        .distinct()
        .toList();
  }

  /**
   * This report, if the outcome is {@link Outcome#DONE} and nothing is {@linkplain #left left}.
   *
   * @throws Ec2ClusterException otherwise: the subclass for the outcome, with the report's message,
   *     or an {@link EnvironmentException} that says what is left
   * @throws IllegalStateException after a fault in ec2cluster or in an engine module
   */
  public Report orThrow() {
    if (!left().isEmpty()) {
      throw new EnvironmentException("not all was done: " + String.join("; ", left()));
    }
    return switch (outcome) {
      case DONE -> this;
      case INTERNAL_ERROR -> throw new IllegalStateException(message);
      case BAD_USAGE -> throw new UsageException(message);
      case REFUSED -> throw new RefusedException(message);
      case NOT_REACHED -> throw new DeadlineException(message);
      case ENVIRONMENT_FAILED -> throw new EnvironmentException(message);
      case INTERRUPTED -> throw new InterruptedOperationException(message);
    };
  }

  /** The exit code of a process that ends with this report: 10 if something is left. */
  public int exitCode() {
    return left().isEmpty() ? outcome.exitCode() : INCOMPLETE;
  }

  /**
   * How one step ended.
   *
   * @param name the step's name
   * @param description what it does
   * @param outcome how it ended
   * @param elapsed how long it took
   * @param detail the error of a failure, what a step has left undone, or in a dry run why the step
   *     cannot be checked yet; else empty
   * @param branch in a dry run, the branch that the step belongs to: {@code primary}, or {@code
   *     primary, founder} for a nested choice; empty for a step that runs in every case
   */
  public record StepReport(
      String name,
      String description,
      StepOutcome outcome,
      Duration elapsed,
      String detail,
      Optional<String> branch) {}

  /** How a step ended. */
  public enum StepOutcome {
    /** The step acted. */
    DONE,
    /** There was nothing to do. */
    ALREADY_SO,
    /** The step did not do what its name says, and a note says why; the run went on. */
    NOT_DONE,
    /** In a dry run: the step would act. */
    PLANNED,
    /** The step failed. */
    FAILED,
    /** The step was interrupted. */
    INTERRUPTED,
    /** The step was undone after a later failure. */
    UNDONE,
    /** The step could not be undone, or must not be. */
    UNDO_FAILED
  }
}
