package io.ec2cluster.cli.internal.output;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.spi.Query;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What {@code --output json} prints for every operation, whatever its kind and however it ended.
 * The format is stable: fields may be added, but are never renamed or removed. Unknown values are
 * null.
 *
 * @param engine the engine's id
 * @param operation the operation's id
 * @param cluster the cluster
 * @param instance this node's instance id
 * @param role the node's role
 * @param epoch the epoch of the role record
 * @param outcome how the operation ended
 * @param exitCode the exit code; after a signal the process ends with 128 + the signal's number
 * @param message what happened, in words
 * @param dryRun whether this was a dry run, which changes nothing
 * @param steps the steps, in order
 * @param notes what a person should know
 * @param left what is missing of the result that was asked for
 * @param problems what is wrong with the configuration or the options
 * @param answer the answer of a query
 */
record OperationResult(
    Optional<String> engine,
    Optional<String> operation,
    Optional<String> cluster,
    Optional<String> instance,
    Optional<String> role,
    OptionalLong epoch,
    Outcome outcome,
    int exitCode,
    String message,
    boolean dryRun,
    List<StepResult> steps,
    List<String> notes,
    List<String> left,
    List<? extends Record> problems,
    Optional<Record> answer) {

  /**
   * One step of an operation.
   *
   * @param name its name
   * @param description what it does
   * @param outcome how the step ended
   * @param elapsedMillis how long it took
   * @param detail the error of a failed step; what a step has left undone; in a dry run, why the
   *     step cannot be checked now; otherwise empty
   * @param branch in a dry run, the branch of the plan that the step belongs to
   */
  record StepResult(
      String name,
      String description,
      Report.StepOutcome outcome,
      long elapsedMillis,
      String detail,
      Optional<String> branch) {
    static StepResult of(Report.StepReport step) {
      return new StepResult(
          step.name(),
          step.description(),
          step.outcome(),
          step.elapsed().toMillis(),
          step.detail(),
          step.branch());
    }
  }

  /** The result of a change, whether or not it succeeded. */
  static OperationResult of(Report report) {
    return new OperationResult(
        Optional.of(report.engine()),
        Optional.of(report.operation()),
        report.cluster(),
        report.instance(),
        report.role(),
        report.epoch(),
        report.outcome(),
        report.exitCode(),
        report.message(),
        report.dryRun(),
        report.steps().stream().map(StepResult::of).toList(),
        report.notes(),
        report.left(),
        List.of(),
        Optional.empty());
  }

  /** The result of a query that was answered. */
  static OperationResult of(CommandSubject subject, Query.Answer answer) {
    return plain(
        subject, Outcome.DONE, answer.exitCode(), "", List.of(), Optional.of(answer.value()));
  }

  /** The result of a service that has ended normally. */
  static OperationResult served(CommandSubject subject) {
    return plain(subject, Outcome.DONE, Outcome.DONE.exitCode(), "", List.of(), Optional.empty());
  }

  /** The result of an operation that failed before it had a report or an answer. */
  static OperationResult of(CommandSubject subject, CommandFailure failure) {
    return plain(
        subject,
        failure.outcome(),
        failure.outcome().exitCode(),
        failure.message(),
        failure.problems(),
        Optional.empty());
  }

  private static OperationResult plain(
      CommandSubject subject,
      Outcome outcome,
      int exitCode,
      String message,
      List<? extends Record> problems,
      Optional<Record> answer) {
    return new OperationResult(
        subject.engine(),
        subject.operation(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        outcome,
        exitCode,
        message,
        false,
        List.of(),
        List.of(),
        List.of(),
        problems,
        answer);
  }
}
