package io.ec2cluster.internal.cloud.aws.imds;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** An answer of the metadata service that may not have arrived yet. Reading it waits for it. */
public final class PendingImdsResponse {
  private final String path;
  private final Future<Optional<byte[]>> answer;
  private final Supplier<Duration> remaining;

  PendingImdsResponse(String path, Future<Optional<byte[]>> answer, Supplier<Duration> remaining) {
    this.path = path;
    this.answer = answer;
    this.remaining = remaining;
  }

  /** The text without trailing white space; empty if the key does not exist or is blank. */
  public Optional<String> text() {
    return bytes()
        .map(bytes -> new String(bytes, StandardCharsets.UTF_8).stripTrailing())
        .filter(text -> !text.isBlank());
  }

  /** The bytes; empty if the key does not exist. */
  public Optional<byte[]> bytes() {
    try {
      return answer.get(Math.max(1, remaining.get().toNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new EnvironmentException(
          "the metadata service did not give '"
              + path
              + "' in time: it answered before, so that this is EC2 and it is slow. Run again",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("interrupted while reading instance metadata", e);
    } catch (ExecutionException e) {
      throw DaemonThreads.causeOf(e);
    }
  }
}
