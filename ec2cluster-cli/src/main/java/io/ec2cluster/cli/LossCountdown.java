package io.ec2cluster.cli;

import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.internal.os.text.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Gives a person at a terminal the time to stop a change that would lose something. It asks no
 * question, which would hold up a script.
 */
final class LossCountdown {
  /** Each warning of these names a loss, or says that one could not be ruled out. */
  private static final Set<String> OPERATIONS = Set.of("handover", "restart");

  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final String STOPPED = "nothing was changed";

  private LossCountdown() {}

  /**
   * Returns at once if the dry run fails, because the change will then say why. The change makes
   * its own plan: this one is out of date after the pause, which must not hold the node's lock.
   */
  static void before(String operation, CommandCall call, Supplier<Report> dryRun) {
    if (!OPERATIONS.contains(operation) || !call.progress().isInteractive()) {
      return;
    }
    Report plan = call.progress().showTransiently("look for losses", dryRun);
    if (plan.outcome() == Outcome.INTERRUPTED) {
      throw new InterruptedOperationException(STOPPED);
    }
    List<String> warnings = Warnings.among(plan.notes());
    if (plan.outcome() != Outcome.DONE || warnings.isEmpty()) {
      return;
    }
    warnings.forEach(call.progress()::printAside);
    call.progress()
        .printAside(
            "the %s begins in %d s; Ctrl-C stops it".formatted(operation, PAUSE.toSeconds()));
    try {
      call.time().sleep(PAUSE);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(STOPPED, stopped);
    }
  }
}
