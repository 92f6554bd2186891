package io.ec2cluster.aws;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.internal.cloud.aws.AwsFailure;
import io.ec2cluster.internal.cloud.aws.AwsRetryProgress;
import io.ec2cluster.internal.cloud.aws.client.AwsLibraries;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.threads.Backoff;
import java.time.Duration;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Retries calls after transient failures, with exponential pauses and full jitter, until a
 * deadline. If that passes, the error says what was and was not done. Thread-safe.
 *
 * <p>This is the only layer that retries, because it knows the deadline and pauses through {@link
 * Time}. The clients that ec2cluster creates have the SDK's own retries switched off: two layers of
 * retries would multiply the requests to a throttled account (Route 53: 10 per second). A client
 * that an embedding application passes in may keep its retries; the results are the same.
 */
public final class AwsRetry {
  private static final Duration FIRST_CEILING = Duration.ofMillis(300);
  private static final Duration LAST_CEILING = Duration.ofSeconds(10);
  private static final Duration SHORTEST = Duration.ofMillis(50);
  private static final int QUICK_ATTEMPTS = 2;

  private final Time time;
  private final RandomGenerator random;
  private final Duration deadline;
  private final String setting;
  private final AwsRetryProgress progress;

  /** Retries calls without reporting it. */
  public AwsRetry(Time time, RandomGenerator random, Duration deadline) {
    this(time, random, deadline, ProgressListener.none());
  }

  /** Retries calls and reports it to a listener. */
  AwsRetry(Time time, RandomGenerator random, Duration deadline, ProgressListener listener) {
    this.time = time;
    this.random = random;
    this.deadline = deadline;
    this.setting = " (aws.retry-deadline)";
    this.progress = new AwsRetryProgress(listener, time);
  }

  private AwsRetry(AwsRetry other, Duration deadline) {
    this.time = other.time;
    this.random = other.random;
    this.deadline = deadline;
    this.setting = "";
    this.progress = other.progress;
  }

  /**
   * A copy with a shorter deadline, if this one's is longer; for answers that are not worth a long
   * wait.
   */
  public AwsRetry atMost(Duration limit) {
    return limit.compareTo(deadline) < 0 ? new AwsRetry(this, limit) : this;
  }

  /**
   * Makes the call and returns its result.
   *
   * @param attempt makes one attempt, given the results of the earlier ones; exceptions other than
   *     the SDK's are passed through
   * @throws EnvironmentException if the call failed permanently, or until the deadline
   * @throws InterruptedOperationException if the thread was interrupted; its interrupt flag is set
   */
  public <T> T run(AwsCall call, Function<AwsAttempts, T> attempt) {
    // Clients are made in their first call, and much of the SDK is linked only then.
    return AwsLibraries.using(() -> repeat(call, attempt));
  }

  private <T> T repeat(AwsCall call, Function<AwsAttempts, T> attempt) {
    long start = time.nanos();
    AwsAttempts earlier = AwsAttempts.NONE;
    while (true) {
      try {
        return attempt.apply(earlier);
      } catch (SdkException e) {
        earlier = earlier.andFailed(AwsFailure.leavesOutcomeOpen(e));
        if (e instanceof AbortedException || Thread.currentThread().isInterrupted()) {
          throw interrupted(call, earlier, e);
        }
        if (!AwsFailure.isTransient(e)) {
          throw AwsFailure.permanent(call, earlier, e);
        }
        pauseOrGiveUp(call, earlier, start, e);
      }
    }
  }

  /**
   * Makes a call that has one time limit for all its attempts, because a lease or a client waits
   * for it. A read that fails early is tried again. A change is not: its caller knows what a lost
   * answer means, and whether the change is still wanted.
   *
   * @param attempt makes one attempt, given the time that is left
   */
  public <T> T runWithin(Duration limit, AwsCall call, Function<Duration, T> attempt) {
    long end = time.nanos() + limit.toNanos();
    AwsRetry once = atMost(Duration.ZERO);
    for (int tried = 1; ; tried++) {
      Duration left = Duration.ofNanos(Math.max(end - time.nanos(), SHORTEST.toNanos()));
      try {
        return once.run(call, earlier -> attempt.apply(left));
      } catch (EnvironmentException failed) {
        Duration pause = pause(1).dividedBy(2);
        if (call.changes()
            || tried == QUICK_ATTEMPTS
            || !(failed.getCause() instanceof SdkException last && AwsFailure.isTransient(last))
            || end - time.nanos() < pause.plus(SHORTEST).toNanos()) {
          throw failed;
        }
        try {
          time.sleep(pause);
        } catch (InterruptedException e) {
          throw interrupted(call, AwsAttempts.NONE, last);
        }
      }
    }
  }

  private void pauseOrGiveUp(AwsCall call, AwsAttempts earlier, long start, SdkException last) {
    Duration waited = Duration.ofNanos(time.nanos() - start);
    Duration left = deadline.minus(waited);
    if (left.isNegative() || left.isZero()) {
      String attempts =
          deadline.isZero()
              ? "it failed"
              : "%d attempts failed in %s%s, the last"
                  .formatted(earlier.failed(), Durations.text(deadline), setting);
      throw new EnvironmentException(
          "cannot %s: %s with %s. %s"
              .formatted(
                  call.what(),
                  attempts,
                  AwsFailure.describe(last),
                  call.leftBehind(earlier.open())),
          last);
    }
    progress.onRetry(call, last, waited, deadline);
    Duration pause = pause(earlier.failed());
    try {
      time.sleep(Comparators.min(pause, left));
    } catch (InterruptedException e) {
      throw interrupted(call, earlier, last);
    }
  }

  private static InterruptedOperationException interrupted(
      AwsCall call, AwsAttempts earlier, SdkException last) {
    Thread.currentThread().interrupt();
    return new InterruptedOperationException(
        "interrupted before it was possible to %s (the last attempt failed with %s). %s"
            .formatted(call.what(), AwsFailure.describe(last), call.leftBehind(earlier.open())),
        last);
  }

  /** Full jitter: a random pause up to a ceiling that doubles with each failure. */
  private Duration pause(int failures) {
    long ceiling = Backoff.delay(FIRST_CEILING, LAST_CEILING, failures).toMillis();
    synchronized (random) {
      return SHORTEST.plusMillis(random.nextLong(ceiling));
    }
  }
}
