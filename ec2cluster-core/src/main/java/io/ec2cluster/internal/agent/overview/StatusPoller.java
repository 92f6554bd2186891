package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Asks for a status in a thread of its own while the page is open, once at a time. A question that
 * takes too long is interrupted, and no other begins before it has ended.
 */
final class StatusPoller<T> {
  /** How long after a request for the page somebody is taken to look at it. */
  private static final Duration WATCHED = Duration.ofSeconds(30);

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

  /** An older answer is not shown. */
  private static final Duration MAX_AGE = Duration.ofMinutes(1);

  private final Supplier<T> question;
  private final Duration pause;
  private final Time time;
  private final ThreadFactory threads;
  private volatile Optional<Long> watched = Optional.empty();
  private volatile Optional<Sample<T>> seen = Optional.empty();
  private volatile Optional<String> failure = Optional.empty();
  private volatile long ended;
  private Optional<Thread> asking = Optional.empty();
  private long begun;

  /**
   * Creates a poller without asking anything.
   *
   * @param pause between two questions
   * @param threads makes a thread for each question
   */
  StatusPoller(Supplier<T> question, Duration pause, Time time, ThreadFactory threads) {
    this.question = question;
    this.pause = pause;
    this.time = time;
    this.threads = threads;
  }

  /** An answer, and when it came by both clocks. */
  private record Sample<T>(T status, Instant at, long nanos) {}

  /**
   * What is known now.
   *
   * @param status the last answer, unless it is too old
   * @param at when it came
   * @param failure why the last question has no answer
   */
  record Latest<T>(Optional<T> status, Optional<Instant> at, Optional<String> failure) {}

  /** Somebody looks at the page. Any thread may say so. */
  void markWatched() {
    watched = Optional.of(time.nanos());
  }

  /** What is known now. Any thread may ask, and none waits. */
  Latest<T> known() {
    long now = time.nanos();
    Optional<Sample<T>> valid = seen.filter(last -> now - last.nanos() <= MAX_AGE.toNanos());
    return new Latest<>(valid.map(Sample::status), valid.map(Sample::at), failure);
  }

  /** Begins a question if it is time for it, and ends one that takes too long. Never waits. */
  void round() {
    long now = time.nanos();
    if (asking.isPresent() && asking.get().isAlive()) {
      if (now - begun > QUERY_TIMEOUT.toNanos()) {
        end();
      }
      return;
    }
    Optional<Long> last = watched;
    boolean wanted = last.isPresent() && now - last.get() <= WATCHED.toNanos();
    if (wanted && (asking.isEmpty() || now - ended >= pause.toNanos())) {
      Thread thread = threads.newThread(this::ask);
      begun = now;
      asking = Optional.of(thread);
      thread.start();
    }
  }

  /** Interrupts a question that is under way. */
  void end() {
    asking.ifPresent(Thread::interrupt);
  }

  private void ask() {
    try {
      seen = Optional.of(new Sample<>(question.get(), time.now(), time.nanos()));
      failure = Optional.empty();
    } catch (InterruptedOperationException late) {
      failure = Optional.of("no answer within " + Durations.text(QUERY_TIMEOUT));
    } catch (RuntimeException failed) {
      failure = Optional.of(String.valueOf(failed.getMessage()));
    } finally {
      ended = time.nanos();
    }
  }
}
