package io.ec2cluster.internal.cloud.aws.imds;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A session with the metadata service. All requests share one token and one deadline and run in
 * parallel. The protocol is described in the EC2 User Guide, "Use the Instance Metadata Service".
 */
public final class ImdsSession implements AutoCloseable {
  private static final String TOKEN = "X-aws-ec2-metadata-token";
  private static final Map<String, String> TOKEN_LIFE = Map.of(TOKEN + "-ttl-seconds", "60");
  private static final int READERS = 6;
  private static final int ATTEMPTS = 4;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  private final URI endpoint;
  private final Time time;
  private final Duration deadline;
  private final long start;
  private final ExecutorService readers;
  private String token = "";

  private ImdsSession(URI endpoint, Duration deadline, Time time) {
    this.endpoint = endpoint;
    this.time = time;
    this.deadline = deadline;
    this.start = time.nanos();
    this.readers = Executors.newFixedThreadPool(READERS, DaemonThreads.factory("metadata"));
  }

  /**
   * Opens a session and fetches the first token.
   *
   * @throws EnvironmentException if no metadata service answers before the deadline
   */
  public static ImdsSession open(URI endpoint, Duration deadline, Time time) {
    ImdsSession session = new ImdsSession(endpoint, deadline, time);
    try {
      session.renewToken("");
      return session;
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
  }

  /** Requests a path below {@code latest} in the background. */
  public PendingImdsResponse fetch(String path) {
    return new PendingImdsResponse(path, readers.submit(() -> get(path)), this::remaining);
  }

  @Override
  public void close() {
    readers.shutdownNow();
  }

  private Optional<byte[]> get(String path) {
    String used = token();
    ImdsResponse answer = exchange("GET", path, Map.of(TOKEN, used));
    if (answer.status() == 401) {
      renewToken(used);
      answer = exchange("GET", path, Map.of(TOKEN, token()));
    }
    return switch (answer.status()) {
      case 200 -> Optional.of(answer.body());
      case 404 -> Optional.empty();
      default -> throw refused("'" + path + "'", answer.status());
    };
  }

  private synchronized String token() {
    return token;
  }

  /** If several requests find the token expired, only the first one renews it. */
  private synchronized void renewToken(String expired) {
    if (!token.equals(expired)) {
      return;
    }
    ImdsResponse answer = exchange("PUT", "api/token", TOKEN_LIFE);
    if (answer.status() != 200) {
      throw refused("a session token (IMDSv2)", answer.status());
    }
    token = answer.text();
  }

  private ImdsResponse exchange(String method, String path, Map<String, String> headers) {
    for (int attempt = 1; ; attempt++) {
      IOException failure;
      try {
        ImdsResponse answer = ImdsResponse.send(endpoint, method, path, headers, remaining());
        if (!answer.isTransient()) {
          return answer;
        }
        failure = new IOException("HTTP status " + answer.status());
      } catch (IOException e) {
        failure = e;
      }
      Duration pause = Backoff.delay(FIRST_PAUSE, deadline, attempt);
      if (attempt == ATTEMPTS || remaining().compareTo(pause) <= 0) {
        throw unreachable(failure);
      }
      sleep(pause);
    }
  }

  private void sleep(Duration pause) {
    try {
      time.sleep(pause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("interrupted while reading instance metadata", e);
    }
  }

  private Duration remaining() {
    return deadline.minusNanos(time.nanos() - start);
  }

  private EnvironmentException refused(String what, int status) {
    String reason =
        status == 403
            ? "it is turned off for this instance (aws ec2 modify-instance-metadata-options"
                + " --http-endpoint enabled)"
            : "expected EC2's service, version 2; is " + ImdsEndpoint.ENDPOINT + " right?";
    return new EnvironmentException(
        "the metadata service at %s refused %s with HTTP status %s: %s; %s"
            .formatted(endpoint, what, status, reason, ImdsEndpoint.HOW_TO_CHOOSE));
  }

  private EnvironmentException unreachable(IOException failure) {
    String hops =
        failure instanceof SocketTimeoutException
            ? "; in a container on EC2 the instance's hop limit may be too low (aws ec2"
                + " modify-instance-metadata-options --http-put-response-hop-limit 2)"
            : "";
    return new EnvironmentException(
        "no instance metadata from "
            + endpoint
            + " within "
            + deadline.toMillis()
            + " ms ("
            + failure.getMessage()
            + "): this does not look like an EC2 instance; "
            + ImdsEndpoint.HOW_TO_CHOOSE
            + hops,
        failure);
  }
}
