package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.internal.os.text.Durations;
import java.time.Duration;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Reports that calls are being retried, so that the wait does not look like a hang. The first retry
 * is reported at once, later ones at most every 5 seconds. Thread-safe.
 */
public final class AwsRetryProgress {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private final ProgressListener listener;
  private final Time time;
  private boolean reportedBefore;
  private long lastReported;

  public AwsRetryProgress(ProgressListener listener, Time time) {
    this.listener = listener;
    this.time = time;
  }

  /** Reports that a call failed with a transient error and will be retried. */
  public void onRetry(AwsCall call, SdkException failure, Duration waited, Duration deadline) {
    if (isDue()) {
      listener.progress(
          call.service(),
          Durations.wait(
              "%s: %s, trying again".formatted(call.title(), AwsFailure.inShort(failure)),
              waited,
              deadline,
              "aws.retry-deadline"));
    }
  }

  private synchronized boolean isDue() {
    long now = time.nanos();
    if (reportedBefore && now - lastReported < REPORT_INTERVAL.toNanos()) {
      return false;
    }
    reportedBefore = true;
    lastReported = now;
    return true;
  }
}
