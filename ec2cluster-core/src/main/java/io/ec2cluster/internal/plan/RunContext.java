package io.ec2cluster.internal.plan;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The context of a running step, or of a service between its plans. */
public final class RunContext implements StepContext {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final String step;
  private final Time time;
  private final RandomGenerator random;
  private final ProgressListener listener;
  private final Consumer<String> notes;
  private final AtomicBoolean done;
  private final Set<String> left;

  /**
   * A context without a deadline.
   *
   * @param step the step's name, for the listener
   * @param notes receives lines for the report
   */
  public RunContext(
      String step,
      Time time,
      RandomGenerator random,
      ProgressListener listener,
      Consumer<String> notes) {
    this(step, time, random, listener, notes, new AtomicBoolean(true), new CopyOnWriteArraySet<>());
  }

  private RunContext(
      String step,
      Time time,
      RandomGenerator random,
      ProgressListener listener,
      Consumer<String> notes,
      AtomicBoolean done,
      Set<String> left) {
    this.step = step;
    this.time = time;
    this.random = random;
    this.listener = listener;
    this.notes = notes;
    this.done = done;
    this.left = left;
  }

  /** A copy whose clock ends pauses at a deadline. */
  RunContext bounded(Duration deadline) {
    return new RunContext(
        step, new DeadlineClock(step, deadline, time), random, listener, notes, done, left);
  }

  /** Whether nothing has said that the step is not done. */
  boolean isDone() {
    return done.get();
  }

  /** What the step has left undone, in lines; empty if it has at most skipped something. */
  String left() {
    return String.join("\n", left);
  }

  @Override
  public Time time() {
    return time;
  }

  @Override
  public void progress(String message) {
    listener.progress(step, message);
  }

  @Override
  public void note(String message) {
    notes.accept(message);
  }

  @Override
  public void notDone(String what) {
    left.add(what);
    skipped(what);
  }

  @Override
  public void skipped(String why) {
    done.set(false);
    note(why);
  }

  @Override
  public void ending(boolean underWay) {
    if (underWay) {
      listener.cleanUpStarted();
    } else {
      listener.cleanUpEnded();
    }
  }

  @Override
  public void await(String what, Duration deadline, BooleanSupplier condition)
      throws InterruptedException {
    await(what, deadline, "", condition);
  }

  @Override
  public void await(String what, Duration deadline, String option, BooleanSupplier condition)
      throws InterruptedException {
    Duration bound = time instanceof DeadlineClock own ? own.atMost(deadline) : deadline;
    long start = time.nanos();
    Backoff backoff = Backoff.forPolling(time, random, bound);
    Duration reported = Duration.ZERO;
    while (!condition.getAsBoolean()) {
      Duration waited = Duration.ofNanos(time.nanos() - start);
      if (reported.isZero() || waited.minus(reported).compareTo(PROGRESS_INTERVAL) >= 0) {
        progress(Durations.wait("waiting for " + what, waited, bound, option));
        reported = waited.plusNanos(1);
      }
      if (!backoff.pause()) {
        throw new DeadlineException(
            "waited %s for %s without success: running again is safe"
                .formatted(Durations.round(waited), what));
      }
    }
  }
}
