package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** A request for a secret, which a node can do without for a while. */
final class SecretRequest {
  static final Duration LIMIT = Duration.ofSeconds(8);

  private SecretRequest() {}

  /**
   * Makes it on another thread. A thread that reads a socket ignores interrupts, and a takeover
   * must not wait for it.
   *
   * @throws UsageException if AWS refuses it for a reason that lasts
   */
  static <T> T send(String doing, Supplier<T> request) {
    Future<T> answer = DaemonThreads.submit(doing, request::get);
    try {
      return answer.get();
    } catch (InterruptedException interrupted) {
      answer.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("interrupted while " + doing, interrupted);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof EnvironmentException refused
          && refused.getCause() instanceof AwsServiceException reason
          && !AwsFailure.isTransient(reason)) {
        throw new UsageException(String.valueOf(refused.getMessage()), refused);
      }
      throw DaemonThreads.causeOf(failed);
    }
  }
}
