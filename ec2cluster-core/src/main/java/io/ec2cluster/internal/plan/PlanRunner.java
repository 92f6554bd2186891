package io.ec2cluster.internal.plan;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.spi.Plan;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Runs plans. Each step is checked, executed, timed and reported. If one fails or the thread is
 * interrupted, the steps begun so far are undone in reverse order. Finalizers always run at the
 * end, the last one first. An interruption affects neither the undo actions nor the finalizers.
 *
 * <p>Not thread-safe.
 */
public final class PlanRunner {
  /** A last resort, because undo actions limit their own waits. */
  private static final Duration CLEAN_UP_TIMEOUT = Duration.ofMinutes(15);

  private final Time time;
  private final RandomGenerator random;
  private final ProgressListener listener;
  private final UninterruptedWork shield;

  /** A runner that uses a separate thread for undo actions and finalizers. */
  public PlanRunner(Time time, RandomGenerator random, ProgressListener listener) {
    this(time, random, listener, CLEAN_UP_TIMEOUT);
  }

  /** The same with another time limit for each of them, by the machine's own clock. */
  PlanRunner(Time time, RandomGenerator random, ProgressListener listener, Duration bound) {
    this.time = time;
    this.random = random;
    this.listener = SafeListener.of(listener);
    this.shield = new UninterruptedWork(bound);
  }

  /**
   * Runs a plan. A failure of the run is in the result, not thrown. After an interruption the
   * thread's interrupt flag is set again. An {@link Error} after which no report could be trusted
   * is thrown at once.
   */
  public RunResult run(Plan plan) {
    return new PlanExecution(new StepJournal(time, random, listener), listener, shield).run(plan);
  }

  /**
   * Shows what a plan would do. It runs only the checks, and shows every branch of a choice with
   * its label.
   */
  public RunResult dryRun(Plan plan) {
    return new DryRun(new StepJournal(time, random, listener)).run(plan);
  }
}
