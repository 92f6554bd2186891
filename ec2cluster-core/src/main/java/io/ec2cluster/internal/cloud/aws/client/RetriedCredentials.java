package io.ec2cluster.internal.cloud.aws.client;

import io.ec2cluster.Time;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Asks for the credentials of the instance's role again if the metadata service has failed. The SDK
 * asks only once (InstanceProfileCredentialsProvider), and its chain keeps only the text of the
 * failure, which is the same on a machine outside EC2. So the attempts end soon. Thread-safe.
 */
final class RetriedCredentials implements AwsCredentialsProvider, SdkAutoCloseable {
  private static final String FAILED = "Failed to load credentials from IMDS";
  private static final int ATTEMPTS = 3;
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** More than one timeout of the SDK, 1 s, and less than the two that pass outside EC2. */
  private static final Duration PATIENCE = Duration.ofMillis(1500);

  private final AwsCredentialsProvider source;
  private final Time time;

  RetriedCredentials(AwsCredentialsProvider source, Time time) {
    this.source = source;
    this.time = time;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    long start = time.nanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return source.resolveCredentials();
      } catch (SdkClientException failure) {
        if (!String.valueOf(failure.getMessage()).contains(FAILED)
            || attempt == ATTEMPTS
            || time.nanos() - start > PATIENCE.toNanos()
            || !paused(PAUSE.multipliedBy(attempt))) {
          throw failure;
        }
      }
    }
  }

  private boolean paused(Duration pause) {
    try {
      time.sleep(pause);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    if (source instanceof SdkAutoCloseable closeable) {
      closeable.close();
    }
  }
}
