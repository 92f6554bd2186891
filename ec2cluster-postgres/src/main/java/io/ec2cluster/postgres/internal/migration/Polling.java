package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/** The waits of a switch. They poll quickly at first, because the clients may be paused. */
final class Polling {
  private static final Duration POLL = Duration.ofMillis(5);
  private static final Duration SLOW_POLL = Duration.ofMillis(250);
  private static final Duration SLOW_AFTER = Duration.ofSeconds(3);

  private Polling() {}

  /** Asks a server what is still missing. */
  @FunctionalInterface
  interface Probe {
    /** A sentence for the user; empty once the wait is over. */
    Optional<String> missing() throws InterruptedException;
  }

  /**
   * Returns when nothing is missing. However else the wait ends, the user learns what was.
   *
   * @param advice what to do if the limit is reached
   */
  static void await(TimeLimit limit, StepContext step, String advice, Probe probe)
      throws InterruptedException {
    long begun = step.time().nanos();
    Optional<String> missing = probe.missing();
    while (missing.isPresent()) {
      String words = limit.words(missing.get());
      if (limit.isOver()) {
        throw new DeadlineException(words + ": " + advice);
      }
      boolean slow = step.time().nanos() - begun > SLOW_AFTER.toNanos();
      if (slow) {
        step.progress(words);
      }
      try {
        step.time().sleep(slow ? SLOW_POLL : POLL);
        missing = probe.missing();
      } catch (InterruptedException | RuntimeException stopped) {
        // The step's own deadline arrives as an interrupt, from its clock or as a failed query, and
        // does not say what the step was waiting for.
        step.note(words);
        throw stopped;
      }
    }
  }
}
