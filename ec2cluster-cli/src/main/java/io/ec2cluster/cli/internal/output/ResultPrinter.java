package io.ec2cluster.cli.internal.output;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.Report.StepReport;
import io.ec2cluster.cli.internal.output.GlobalOptions.OutputForm;
import io.ec2cluster.internal.os.json.JsonText;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.os.text.StepTitles;
import io.ec2cluster.spi.Query;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/**
 * Prints how a command ended. Data goes to standard output, as text or as JSON if the user asked
 * for it. Messages for people go to standard error.
 */
public final class ResultPrinter {
  private final PrintWriter out;
  private final PrintWriter err;
  private final Colours colours;
  private final OutputForm form;
  private final boolean verbose;
  private final boolean interactive;

  public ResultPrinter(Terminal terminal, Colours colours, OutputForm form, boolean verbose) {
    this.out = terminal.out();
    this.err = terminal.err();
    this.colours = colours;
    this.form = form;
    this.verbose = verbose;
    this.interactive = terminal.interactive();
  }

  /** Prints the result of a change and returns the exit code. */
  public int report(Report report) {
    if (form == OutputForm.JSON) {
      json(OperationResult.of(report));
    } else if (report.dryRun() && (report.outcome() == Outcome.DONE || !report.steps().isEmpty())) {
      out.print(SafeText.lines(plan(report.steps())));
    }
    boolean brief = interactive && !verbose && !report.dryRun() && report.outcome() == Outcome.DONE;
    List<String> left = report.left();
    List<String> notes = report.notes().stream().filter(note -> !left.contains(note)).toList();
    printNotes(brief ? RoutineNotes.removedFrom(notes) : notes);
    if (report.outcome() == Outcome.DONE) {
      printMessage(report.conclusion().orElse(report.message()));
      left.forEach(what -> complain("not done", what));
    } else {
      complain(report.outcome(), report.message());
    }
    return report.exitCode();
  }

  /** Prints the answer of a query and returns the exit code. */
  public int answer(CommandSubject subject, Query.Answer answer) {
    if (form == OutputForm.JSON) {
      json(OperationResult.of(subject, answer));
    } else {
      printData(answer.text());
    }
    return answer.exitCode();
  }

  /**
   * Prints one of many answers with the time, and flushes the output so that it is visible at once.
   */
  public void printWatched(CommandSubject subject, Query.Answer answer, String now) {
    if (form == OutputForm.TEXT) {
      printData(now);
    }
    answer(subject, answer);
    if (form == OutputForm.TEXT) {
      out.println();
    }
    out.flush();
  }

  /** Prints the result of a service and returns the exit code. */
  public int served(CommandSubject subject) {
    if (form == OutputForm.JSON) {
      json(OperationResult.served(subject));
    }
    return Outcome.DONE.exitCode();
  }

  /** Prints the answer of a command that is not an operation, and returns the exit code. */
  public int listing(String text, Record value) {
    if (form == OutputForm.JSON) {
      json(value);
    } else {
      printData(text);
    }
    return Outcome.DONE.exitCode();
  }

  /** Prints why a command failed and returns the exit code. */
  public int failure(CommandSubject subject, CommandFailure failure) {
    if (form == OutputForm.JSON) {
      json(OperationResult.of(subject, failure));
    }
    complain(failure.outcome(), failure.message());
    if (verbose && failure.outcome() == Outcome.INTERNAL_ERROR) {
      failure.cause().printStackTrace(err);
    }
    return failure.outcome().exitCode();
  }

  /** Prints problems that do not stop the command. */
  public void warn(List<String> warnings) {
    warnings.forEach(
        warning -> err.println(colours.alarm("warning:") + " " + SafeText.lines(warning)));
  }

  /** Prints what a person should know about a result. */
  public void printNotes(List<String> notes) {
    notes.forEach(note -> printMessage("note: " + note));
  }

  /** Prints a message for a person. */
  public void printMessage(String message) {
    err.println(SafeText.lines(message));
  }

  /** Prints a question, and leaves the cursor behind it. */
  public void prompt(String question) {
    err.print(question);
    err.flush();
  }

  private void complain(Outcome outcome, String message) {
    complain(ResultText.of(outcome), message);
  }

  private void complain(String kind, String message) {
    err.println("ec2cluster: " + colours.alarm(kind + ":") + " " + SafeText.lines(message));
  }

  private void printData(String text) {
    out.print(text.endsWith("\n") || text.isEmpty() ? text : text + "\n");
  }

  private void json(Record value) {
    out.print(JsonText.of(value));
  }

  /** The plan that {@code --dry-run} shows: the steps in order, with those of a branch indented. */
  private static String plan(List<StepReport> steps) {
    if (steps.isEmpty()) {
      return "nothing to do\n";
    }
    StringBuilder text = new StringBuilder();
    Optional<String> branch = Optional.empty();
    for (StepReport step : steps) {
      if (!step.branch().equals(branch)) {
        branch = step.branch();
        branch.ifPresent(label -> text.append("  if ").append(label).append(":\n"));
      }
      text.append(branch.isEmpty() ? "  - " : "    - ").append(line(step)).append('\n');
    }
    return text.toString();
  }

  private static String line(StepReport step) {
    String description = step.description().equals(step.name()) ? "" : ": " + step.description();
    String already = step.outcome() == StepOutcome.ALREADY_SO ? " (already so)" : "";
    String detail = step.detail().isEmpty() ? "" : " (" + step.detail() + ")";
    return StepTitles.of(step.name()) + description + already + detail;
  }
}
