package io.ec2cluster.internal.os.threads;

import com.google.common.collect.Comparators;
import io.ec2cluster.Time;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Growing, jittered pauses up to a deadline, by the monotonic clock. Not thread-safe. */
public final class Backoff {
  private final Time time;
  private final RandomGenerator random;
  private final Duration longest;
  private final int growth;
  private final long end;
  private Duration next;

  /**
   * Creates a series of pauses.
   *
   * @param growth how much longer each pause is than the one before, in percent
   */
  private Backoff(
      Time time,
      RandomGenerator random,
      Duration first,
      int growth,
      Duration longest,
      Duration deadline) {
    this.time = time;
    this.growth = growth;
    this.random = random;
    this.next = first;
    this.longest = longest;
    this.end = time.nanos() + deadline.toNanos();
  }

  /** For checks that cost a request of a shared account: 100 ms to 7.5 s. */
  public static Backoff betweenRequests(Time time, RandomGenerator random, Duration deadline) {
    return new Backoff(time, random, Duration.ofMillis(200), 60, Duration.ofSeconds(5), deadline);
  }

  /**
   * For checks that cost others nothing: 5 ms to 2 s, about an eighth of the time waited so far.
   */
  public static Backoff forPolling(Time time, RandomGenerator random, Duration deadline) {
    return new Backoff(time, random, Duration.ofMillis(10), 25, Duration.ofMillis(1333), deadline);
  }

  /**
   * Pauses for half to one and a half times the present length. Returns false once the deadline has
   * passed.
   */
  public boolean pause() throws InterruptedException {
    long left = end - time.nanos();
    if (left <= 0) {
      return false;
    }
    long jittered = next.toNanos() / 2 + random.nextLong(next.toNanos());
    time.sleep(Duration.ofNanos(Math.min(left, jittered)));
    next = Comparators.min(next.multipliedBy(100 + growth).dividedBy(100), longest);
    return true;
  }

  /**
   * The pause after so many failures in a row: {@code first} after one or none, then twice as long
   * each time, up to {@code longest}. It neither sleeps nor adds jitter.
   */
  public static Duration delay(Duration first, Duration longest, int failures) {
    Duration delay = first;
    for (int i = 1; i < failures && !delay.equals(longest); i++) {
      delay = Comparators.min(delay.multipliedBy(2), longest);
    }
    return delay;
  }

  /** Twice the last pause, up to {@code longest}; {@code first} if the last one was zero. */
  public static Duration after(Duration last, Duration first, Duration longest) {
    return last.isZero() ? first : Comparators.min(last.multipliedBy(2), longest);
  }
}
