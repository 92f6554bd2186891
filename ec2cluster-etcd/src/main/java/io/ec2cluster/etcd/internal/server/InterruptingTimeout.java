package io.ec2cluster.etcd.internal.server;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work with a time limit, whatever its calls wait for. The work runs on another thread, which
 * is interrupted when the time is over.
 */
public final class InterruptingTimeout {
  /** How long an interrupted call may take to end. */
  private static final Duration INTERRUPT_GRACE = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(InterruptingTimeout.class);

  private InterruptingTimeout() {}

  /**
   * Runs the work and returns its result.
   *
   * @throws TimeoutException if there is no result in time
   * @throws RuntimeException what the work throws
   */
  public static <T> T run(Duration longest, Callable<T> work)
      throws InterruptedException, TimeoutException {
    ExecutorService one =
        Executors.newSingleThreadExecutor(
            new ThreadFactoryBuilder()
                .setNameFormat("ec2cluster-etcd-stop")
                .setDaemon(true)
                .build());
    Future<T> result = one.submit(work);
    try {
      return result.get(longest.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(failed);
    } finally {
      one.shutdownNow();
      awaitEnd(one);
    }
  }

  private static void awaitEnd(ExecutorService one) throws InterruptedException {
    if (!one.awaitTermination(INTERRUPT_GRACE.toSeconds(), TimeUnit.SECONDS)) {
      LOG.warn("a call ignores its interruption and runs until its own time limit");
    }
  }
}
