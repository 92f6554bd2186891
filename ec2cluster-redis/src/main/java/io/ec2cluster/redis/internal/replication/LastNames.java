package io.ec2cluster.redis.internal.replication;

import com.google.common.base.Throwables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.Interruptible;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Looks up the members by address, and answers with the last result while that fails or hangs. It
 * takes Route 53 and the resolver. An agent that waited for them would stop probing the primary,
 * and load balancers would take that out of service. Thread-safe.
 */
final class LastNames {
  private static final Executor THREADS =
      Executors.newCachedThreadPool(DaemonThreads.factory("redis names"));

  private final Duration timeout;
  private volatile Optional<Map<String, String>> last = Optional.empty();
  private Future<?> running = CompletableFuture.completedFuture(true);

  LastNames(Duration timeout) {
    this.timeout = timeout;
  }

  /** The first lookup has no result to fall back on, so it takes its time and may fail. */
  Map<String, String> find(Supplier<Map<String, String>> lookup) {
    Runnable refresh = () -> last = Optional.of(lookup.get());
    if (last.isEmpty()) {
      refresh.run();
    } else {
      start(refresh).ifPresent(started -> Interruptible.ask(() -> await(started)));
    }
    return last.orElseThrow();
  }

  /** Empty while an earlier lookup hangs. */
  private synchronized Optional<Future<?>> start(Runnable refresh) {
    if (!running.isDone()) {
      return Optional.empty();
    }
    running = CompletableFuture.runAsync(refresh, THREADS);
    return Optional.of(running);
  }

  private boolean await(Future<?> refresh) throws InterruptedException {
    try {
      refresh.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException late) {
      return false;
    } catch (ExecutionException failed) {
      // Whoever reads the role record reports an outage.
      Optional.ofNullable(failed.getCause())
          .filter(cause -> !(cause instanceof EnvironmentException))
          .ifPresent(Throwables::throwIfUnchecked);
      return false;
    }
  }
}
