package io.ec2cluster.internal.agent.http;

import io.ec2cluster.Time;
import io.ec2cluster.api.Primary;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A query that runs on a thread of its own, once at a time, and whose answer callers share. Nobody
 * waits for it. Thread-safe.
 */
final class SharedQuery<T> {
  private final String name;
  private final Supplier<T> query;
  private final Supplier<Optional<Primary>> primary;
  private final Time time;
  private volatile Optional<Result<T>> last = Optional.empty();
  private Optional<Thread> running = Optional.empty();

  /** An answer, when it came, and who was the primary when it was asked for. */
  private record Result<T>(T answer, long at, Optional<Primary> primary) {}

  SharedQuery(String name, Supplier<T> query, Supplier<Optional<Primary>> primary, Time time) {
    this.name = name;
    this.query = query;
    this.primary = primary;
    this.time = time;
  }

  /**
   * The answer if it is that recent and the primary is still the same. Otherwise starts the query.
   */
  Optional<T> request(Duration maxAge) {
    Optional<Primary> now = primary.get();
    Optional<T> answer =
        within(maxAge).filter(result -> result.primary().equals(now)).map(Result::answer);
    if (answer.isEmpty()) {
      start(now);
    }
    return answer;
  }

  /** The answer if it is that recent. */
  Optional<T> peek(Duration maxAge) {
    return within(maxAge).map(Result::answer);
  }

  private Optional<Result<T>> within(Duration maxAge) {
    return last.filter(result -> time.nanos() - result.at() < maxAge.toNanos());
  }

  private synchronized void start(Optional<Primary> now) {
    if (running.filter(Thread::isAlive).isEmpty()) {
      running = Optional.of(DaemonThreads.start("agent-" + name, () -> run(now)));
    }
  }

  private void run(Optional<Primary> now) {
    last = Optional.of(new Result<>(query.get(), time.nanos(), now));
  }

  /** Interrupts the query if it is under way. */
  synchronized void end() {
    running.ifPresent(Thread::interrupt);
  }
}
