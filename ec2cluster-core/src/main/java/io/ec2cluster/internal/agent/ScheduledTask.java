package io.ec2cluster.internal.agent;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.agent.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** A periodic task of an engine. Not thread-safe, except for its counters. */
final class ScheduledTask {
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

  /** Enough for a run that waits for nothing. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /**
   * At most a tenth of the interval is added at random, so that nodes which started together do not
   * keep sending their requests together.
   */
  private static final int JITTER = 10;

  private final AgentPart part;
  private final Task task;
  private final BooleanSupplier wanted;
  private final Time time;
  private final RandomGenerator random;
  private final News news;
  private long next;
  private Optional<Long> asked = Optional.empty();
  private final Cancellation cancellation = new Cancellation();
  private int failures;
  private List<String> told = List.of();

  final AtomicLong done = new AtomicLong();
  final AtomicLong failed = new AtomicLong();
  private volatile Optional<Instant> lastDone = Optional.empty();

  /**
   * Creates a task. Its first run is within one interval.
   *
   * @param wanted whether the engine is in the role that the task needs
   */
  ScheduledTask(
      AgentPart part,
      Task task,
      BooleanSupplier wanted,
      Time time,
      RandomGenerator random,
      News news) {
    this.part = part;
    this.task = task;
    this.wanted = wanted;
    this.time = time;
    this.random = random;
    this.news = news;
    this.next = time.nanos() + random.nextLong(task.every().toNanos());
  }

  String id() {
    return task.operation();
  }

  String engine() {
    return part.id();
  }

  Optional<Instant> lastDone() {
    return lastDone;
  }

  /** Makes the task due now, or right after the present run. Any thread may call this. */
  synchronized void soon() {
    asked = asked.or(() -> Optional.of(time.nanos()));
  }

  /**
   * Interrupts a run that holds up the one that {@link #soon} has asked for: it may be waiting for
   * a primary that has been replaced. Called by another thread than {@link #round}.
   */
  synchronized void endOutdated() {
    if (asked.filter(moment -> time.nanos() - moment >= GRACE.toNanos()).isPresent()) {
      makeRoom();
    }
  }

  private synchronized boolean takeTurn() {
    boolean due = asked.isPresent() || time.nanos() - next >= 0;
    asked = Optional.empty();
    return due;
  }

  /** Runs the task if it is due. */
  void round() {
    if (!takeTurn()) {
      return;
    }
    if (wanted.getAsBoolean()) {
      run();
    }
    next = time.nanos() + pause().toNanos();
  }

  /** Interrupts a run, because the node is needed for something more urgent. */
  void makeRoom() {
    cancellation.cancel();
  }

  private void run() {
    Report report =
        cancellation.run(
            () -> Changes.run(part.run(id()), part.operations(), id(), task.options()));
    if (report.outcome() == Outcome.INTERRUPTED) {
      return;
    }
    if (report.outcome() == Outcome.DONE) {
      failures = 0;
      done.incrementAndGet();
      lastDone = Optional.of(time.now());
      news.isWell(subject());
      tell(report.notes());
    } else {
      failures++;
      failed.incrementAndGet();
      news.say(subject(), "not done, tried again: " + report.message());
    }
  }

  /** Reports only notes that the last run did not have. */
  private void tell(List<String> notes) {
    notes.stream()
        .filter(note -> !told.contains(note))
        .forEach(note -> news.say(subject() + ": " + note));
    told = notes;
  }

  private Duration pause() {
    long jitter = random.nextLong(task.every().toNanos() / JITTER + 1);
    Duration pause = task.every();
    for (int i = 1; i < failures && pause.compareTo(LONGEST_PAUSE) < 0; i++) {
      Duration longer = pause.multipliedBy(2);
      pause = longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE;
    }
    return pause.plusNanos(jitter);
  }

  private String subject() {
    return part.id() + ", " + id();
  }
}
