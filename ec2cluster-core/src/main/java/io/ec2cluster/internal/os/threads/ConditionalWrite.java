package io.ec2cluster.internal.os.threads;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.dns.ChangeConflictException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends a conditional change until its outcome is known. After every conflict or lost answer it
 * reads the present state, because neither is conclusive: a retry inside a client reports its own
 * earlier write as a conflict, and a change that is not visible yet may still arrive. Not
 * thread-safe.
 *
 * @param <V> the type of the state that is read
 */
public final class ConditionalWrite<V> {
  /**
   * How long a conflict may contradict the state that is read, because a reading may be out of
   * date.
   */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(30);

  /**
   * The maximum number of failed writes or reads. It is low, because the store has already retried
   * transient failures until its own deadline, and a missing permission does not go away.
   */
  private static final int MAX_FAILURES = 4;

  private final Supplier<V> readBack;
  private final Time time;
  private final RandomGenerator random;

  /**
   * Creates it for one kind of state.
   *
   * @param readBack reads the present state; throws {@link EnvironmentException} if that fails
   */
  public ConditionalWrite(Supplier<V> readBack, Time time, RandomGenerator random) {
    this.readBack = readBack;
    this.time = time;
    this.random = random;
  }

  /**
   * Sends a change, and repeats it until the outcome is known.
   *
   * @param first sends the change; throws {@link ChangeConflictException} if its condition does not
   *     hold, or another {@link EnvironmentException} if it failed or was not answered
   * @param again what to send next, given the state after a failure; empty if nothing more should
   *     be sent, because the change has been applied or never will be
   * @return empty if a change was applied, else the state that was read last
   * @throws EnvironmentException if it is unknown whether the change was or will be applied
   */
  public Optional<V> send(Runnable first, Function<V, Optional<Runnable>> again)
      throws InterruptedException {
    Backoff backoff = Backoff.betweenRequests(time, random, SETTLE_TIME);
    Runnable attempt = first;
    int failures = 0;
    while (true) {
      Optional<EnvironmentException> problem = run(attempt);
      if (problem.isEmpty()) {
        return Optional.empty();
      }
      Optional<V> seen = readBack(problem.get());
      if (seen.isPresent()) {
        Optional<Runnable> next = again.apply(seen.get());
        if (next.isEmpty()) {
          return seen;
        }
        attempt = next.get();
      }
      if (seen.isEmpty() || !(problem.get() instanceof ChangeConflictException)) {
        failures++;
      }
      if (failures >= MAX_FAILURES || !backoff.pause()) {
        throw problem.get();
      }
    }
  }

  private static Optional<EnvironmentException> run(Runnable attempt) {
    try {
      attempt.run();
      return Optional.empty();
    } catch (EnvironmentException conflictOrUnknown) {
      return Optional.of(conflictOrUnknown);
    }
  }

  private Optional<V> readBack(EnvironmentException problem) {
    try {
      return Optional.of(readBack.get());
    } catch (EnvironmentException unreadable) {
      problem.addSuppressed(unreadable);
      return Optional.empty();
    }
  }
}
