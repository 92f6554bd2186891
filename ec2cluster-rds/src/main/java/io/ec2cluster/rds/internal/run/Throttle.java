package io.ec2cluster.rds.internal.run;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import java.time.Duration;

/**
 * Paces the calls of all clusters to one service, and keeps a service that hangs from holding each
 * of them up in turn. For use by one thread.
 */
final class Throttle {

  /** The next pass tries again anyway. */
  static final Duration RETRY_DEADLINE = Duration.ofSeconds(5);

  /**
   * Four calls a second leave room for others in an account's limits (Route 53 Developer Guide,
   * "Quotas").
   */
  private static final Duration PAUSE = Duration.ofMillis(250);

  private static final Duration REST = Duration.ofSeconds(30);

  /** One slow failure may be that of a single cluster. */
  private static final int SLOW_FAILURES = 3;

  private final String service;
  private final Time time;
  private final boolean paces;
  private long lastCall;
  private int slowFailures;

  Throttle(String service, Time time) {
    this(service, time, true);
  }

  /** For a command, which works on one cluster and ends at its first failure. */
  static Throttle none(Time time) {
    return new Throttle("", time, false);
  }

  private Throttle(String service, Time time, boolean paces) {
    this.paces = paces;
    this.service = service;
    this.time = time;
    this.lastCall = time.nanos() - PAUSE.toNanos();
  }

  <T> T call(Attempt<T> attempt) throws InterruptedException {
    if (!paces) {
      return attempt.call();
    }
    Duration idle = Duration.ofNanos(time.nanos() - lastCall);
    if (slowFailures >= SLOW_FAILURES && idle.compareTo(REST) < 0) {
      throw new EnvironmentException(
          service + " was not asked, because its last calls have timed out");
    }
    if (idle.compareTo(PAUSE) < 0) {
      time.sleep(PAUSE.minus(idle));
    }
    lastCall = time.nanos();
    try {
      T result = attempt.call();
      slowFailures = 0;
      return result;
    } catch (EnvironmentException failed) {
      slowFailures = time.nanos() - lastCall >= RETRY_DEADLINE.toNanos() ? slowFailures + 1 : 0;
      lastCall = time.nanos();
      throw failed;
    }
  }
}
