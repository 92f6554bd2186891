package io.ec2cluster.cli.internal.output;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.Report.StepReport;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.os.text.StepTitles;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Shows the progress of an operation: a line for each step that has ended, and the messages of the
 * running step. On a terminal, the running step has one line that is overwritten. Elsewhere, as in
 * a log, only some of its messages are shown. Messages outside steps, which come from services, are
 * always shown.
 *
 * <p>Other threads may call {@link #activity()}, {@link #cleansUp()} and {@link #printAside}.
 */
public final class ProgressText implements ProgressListener {
  private static final Duration PAUSE_IN_LOGS = Duration.ofSeconds(10);
  private static final int LINE = 79;
  private static final String CLEAR = "\r\u001b[K";

  /** A line that a narrow terminal has wrapped could not be cleared (DECAWM). */
  private static final String UNWRAPPED = "\u001b[?7l%s\u001b[?7h";

  private final PrintWriter err;
  private final Terminal terminal;
  private final Colours colours;
  private final Time time;

  private volatile Optional<String> running = Optional.empty();
  private volatile boolean cleansUp;
  private String lastMessage = "";
  private long lastShown;

  public ProgressText(Terminal terminal, Colours colours, Time time) {
    this.err = terminal.err();
    this.terminal = terminal;
    this.colours = colours;
    this.time = time;
  }

  /**
   * Runs a change with the listener that suits the terminal.
   *
   * @param verbose whether a terminal, too, gets every step and not only the phases
   */
  public Report show(String operation, boolean verbose, Function<ProgressListener, Report> change) {
    if (verbose || !terminal.interactive()) {
      return change.apply(new FailureDeduplicator(this));
    }
    PhaseSummary summary = new PhaseSummary(this, operation, time);
    Report report = change.apply(new FailureDeduplicator(summary));
    summary.end(report.outcome());
    return report;
  }

  /** Runs a dry run whose messages leave no line on a terminal. */
  public Report showTransiently(String title, Supplier<Report> dryRun) {
    stepStarted(title, "");
    try {
      return dryRun.get();
    } finally {
      endSilently();
    }
  }

  /** Whether a person is watching. */
  public boolean isInteractive() {
    return terminal.interactive();
  }

  /** The running step, for a message about what the process is waiting for. */
  public Optional<String> activity() {
    return running;
  }

  /** Whether the operation is undoing what it had begun. */
  public boolean cleansUp() {
    return cleansUp;
  }

  /** Shows a line that does not come from the operation. */
  public void printAside(String text) {
    line((terminal.interactive() ? CLEAR : "") + text);
  }

  @Override
  public void cleanUpStarted() {
    cleansUp = true;
  }

  @Override
  public void cleanUpEnded() {
    cleansUp = false;
  }

  @Override
  public void stepStarted(String name, String description) {
    running = Optional.of(StepTitles.of(name));
    lastMessage = "";
    lastShown = time.nanos();
    printTransientLine(StepTitles.of(name) + " " + ellipsis());
  }

  @Override
  public void progress(String step, String message) {
    if (running.isEmpty()) {
      line(SafeText.lines(message));
      return;
    }
    // A message from a back end names its service and not the step that is waiting for it.
    String text = running.get() + ": " + SafeText.lines(message);
    if (terminal.interactive()) {
      printTransientLine(text);
    } else if (!message.equals(lastMessage) && isDue()) {
      lastMessage = message;
      lastShown = time.nanos();
      line(text);
    }
  }

  @Override
  public void stepEnded(StepReport step) {
    endSilently();
    // What a step has left undone is said once, at the end.
    boolean plain = step.detail().isBlank() || step.outcome() == StepOutcome.NOT_DONE;
    String detail = plain ? "" : ": " + SafeText.lines(step.detail());
    line(
        colours.of(step.outcome(), lead(step))
            + " "
            + StepTitles.of(step.name())
            + time(step)
            + detail);
  }

  /** Ends the running step without a line of its own. */
  void endSilently() {
    running = Optional.empty();
    clear();
  }

  private String lead(StepReport step) {
    return terminal.utf8() ? ResultText.sign(step.outcome()) : ResultText.of(step.outcome()) + ":";
  }

  private static String time(StepReport step) {
    return step.outcome() == StepOutcome.ALREADY_SO
        ? ""
        : " (" + ResultText.of(step.elapsed()) + ")";
  }

  private boolean isDue() {
    return lastMessage.isEmpty() || time.nanos() - lastShown >= PAUSE_IN_LOGS.toNanos();
  }

  private void printTransientLine(String text) {
    if (terminal.interactive()) {
      String oneLine = text.replace('\n', ' ');
      err.print(CLEAR + UNWRAPPED.formatted(fitting(oneLine)));
      err.flush();
    }
  }

  /**
   * Shortens a line. A message about waiting ends with the waiting time in brackets, so the text
   * before the brackets is cut and not the time.
   */
  private String fitting(String line) {
    if (line.length() <= LINE) {
      return line;
    }
    int bracket = line.endsWith(")") ? line.lastIndexOf(" (") : -1;
    int head = LINE - ellipsis().length() - (line.length() - bracket);
    return bracket < 0 || head < LINE / 4
        ? line.substring(0, LINE)
        : line.substring(0, head) + ellipsis() + line.substring(bracket);
  }

  private String ellipsis() {
    return terminal.utf8() ? "…" : "...";
  }

  private void clear() {
    if (terminal.interactive()) {
      err.print(CLEAR);
    }
  }

  private void line(String text) {
    err.println(text);
    err.flush();
  }
}
