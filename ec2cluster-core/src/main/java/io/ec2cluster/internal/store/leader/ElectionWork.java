package io.ec2cluster.internal.store.leader;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.Time;
import io.ec2cluster.api.Election.Term;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The application's callbacks during one term. No lock is held while they run. Thread-safe. */
final class ElectionWork {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionWork.class);

  /** Half of the least time between the end of a term and that of its lease. */
  private static final Duration INTERRUPT_GRACE = Duration.ofMillis(500);

  /** Until then {@code onGained} counts as starting the work. The shortest lease gives as much. */
  private static final Duration START_TIME = Duration.ofSeconds(4);

  private final Consumer<Term> onGained;
  private final Runnable onLost;
  private final Time time;
  private final Runnable afterEnd;
  private final long gainedAt;
  private final CountDownLatch returned = new CountDownLatch(1);

  /** Counts {@link #run} and {@link #stop}. Whichever finishes last ends the work. */
  private final AtomicInteger unfinished = new AtomicInteger(2);

  private boolean begun;
  private volatile @Nullable Thread inOnGained;
  private volatile @Nullable Thread inOnLost;
  private volatile Optional<Long> stoppedAt = Optional.empty();
  private volatile boolean overtaken;
  private volatile boolean ended;

  ElectionWork(Consumer<Term> onGained, Runnable onLost, Time time, Runnable afterEnd) {
    this.onGained = onGained;
    this.onLost = onLost;
    this.time = time;
    this.afterEnd = afterEnd;
    this.gainedAt = time.nanos();
  }

  /** Calls {@code onGained}, unless the work is stopped already. Must be called once. */
  void run(Term term) {
    try {
      if (begin()) {
        onGained.accept(term);
      }
    } catch (Throwable failed) {
      // Kotlin and Lombok let checked exceptions through, such as that of the interrupt.
      if (isStopped()) {
        LOG.info("onGained of an election ended with {} after its term", failed.toString());
      } else {
        LOG.error("onGained of an election failed", failed);
      }
      stop();
    }
    synchronized (this) {
      inOnGained = null;
    }
    returned.countDown();
    finish();
  }

  private synchronized boolean begin() {
    begun = !isStopped();
    inOnGained = Thread.currentThread();
    return begun;
  }

  /** Interrupts {@code onGained} and calls {@code onLost}. Only the first call does anything. */
  void stop() {
    boolean announced;
    boolean running = false;
    synchronized (this) {
      if (isStopped()) {
        return;
      }
      stoppedAt = Optional.of(time.nanos());
      announced = begun;
      Thread job = inOnGained;
      if (job != null && job != Thread.currentThread()) {
        job.interrupt();
        running = true;
      }
    }
    overtaken = running && !awaitReturn();
    if (announced) {
      callOnLost();
    }
    finish();
  }

  /** Returns false if {@code onGained} seems to be a job that only {@code onLost} can stop. */
  private boolean awaitReturn() {
    while (!Uninterruptibles.awaitUninterruptibly(returned, INTERRUPT_GRACE)) {
      if (time.nanos() - gainedAt >= START_TIME.toNanos()) {
        return false;
      }
    }
    return true;
  }

  private void finish() {
    if (unfinished.decrementAndGet() == 0) {
      if (overtaken) {
        // A slow onGained may have started its jobs after the first call.
        callOnLost();
      }
      ended = true;
      afterEnd.run();
    }
  }

  private void callOnLost() {
    // Applications often close on a thread that was interrupted, and onLost may have to wait.
    boolean interrupted = Thread.interrupted();
    inOnLost = Thread.currentThread();
    try {
      onLost.run();
    } catch (Throwable failed) {
      LOG.error("onLost of an election failed", failed);
    }
    inOnLost = null;
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether it was told to stop. */
  boolean isStopped() {
    return stoppedAt.isPresent();
  }

  boolean isStoppedFor(Duration duration) {
    return stoppedAt.filter(at -> time.nanos() - at >= duration.toNanos()).isPresent();
  }

  /** Whether it was told to stop, and all callbacks have returned. */
  boolean hasEnded() {
    return ended;
  }

  boolean isInOnLost() {
    return inOnLost != null;
  }

  /** Whether the caller is one of the callbacks, which must not wait for their own end. */
  boolean isCaller() {
    return inOnGained == Thread.currentThread() || inOnLost == Thread.currentThread();
  }
}
