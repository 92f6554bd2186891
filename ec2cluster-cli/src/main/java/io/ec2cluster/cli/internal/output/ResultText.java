package io.ec2cluster.cli.internal.output;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.internal.os.text.KebabCase;
import java.time.Duration;

/** Formats results as text. */
public final class ResultText {
  private ResultText() {}

  /** The prefix of the message of a command that did not succeed. */
  public static String of(Outcome outcome) {
    return switch (outcome) {
      case DONE -> "done";
      case INTERNAL_ERROR -> "internal error";
      case BAD_USAGE -> "error";
      case REFUSED -> "refused";
      case NOT_REACHED -> "not reached in time";
      case ENVIRONMENT_FAILED -> "failed";
      case INTERRUPTED -> "interrupted";
    };
  }

  /** The text for how a step ended. */
  public static String of(StepOutcome outcome) {
    return KebabCase.ofConstant(outcome).replace('-', ' ');
  }

  /** The sign for how a step ended, for terminals that can show it. */
  static String sign(StepOutcome outcome) {
    return switch (outcome) {
      case DONE -> "✓";
      case ALREADY_SO -> "=";
      case PLANNED -> "•";
      case FAILED, UNDO_FAILED -> "✗";
      case INTERRUPTED, NOT_DONE -> "!";
      case UNDONE -> "↶";
    };
  }

  /** A duration, such as {@code 0.2 s} or {@code 4 min 10 s}. */
  public static String of(Duration elapsed) {
    if (elapsed.toMinutes() > 0) {
      return elapsed.toMinutes() + " min " + elapsed.toSecondsPart() + " s";
    }
    long tenths = (elapsed.toMillis() + 50) / 100;
    return tenths / 10 + "." + tenths % 10 + " s";
  }
}
