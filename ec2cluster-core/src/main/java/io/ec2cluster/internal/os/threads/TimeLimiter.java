package io.ec2cluster.internal.os.threads;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Makes calls on other threads, so that the caller waits no longer than it can afford. The timeouts
 * of the AWS SDK end neither a name look-up nor a refresh of credentials. Thread-safe.
 */
public final class TimeLimiter {
  private static final int MOST_THREADS = 16;

  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MOST_THREADS,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          DaemonThreads.factory("timed-call"));

  /**
   * The result of a call. A call that times out goes on, like a request that is delayed on its way.
   *
   * @throws EnvironmentException if there is none in time
   */
  public <T> T within(Duration timeout, Supplier<T> call) {
    try {
      return threads.submit(call::get).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | RejectedExecutionException late) {
      throw new EnvironmentException("the call timed out", late);
    } catch (ExecutionException failed) {
      throw DaemonThreads.causeOf(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("interrupted during a call", interrupted);
    }
  }

  /**
   * The result of a call, which is interrupted when the time is over.
   *
   * @param grace how long to wait for an interrupted call to end
   */
  public static <T> T interrupting(Duration timeout, Duration grace, Callable<T> call)
      throws InterruptedException, TimeoutException {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = DaemonThreads.start("timed-call", task::run);
    try {
      return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failed) {
      throw DaemonThreads.causeOf(failed);
    } finally {
      task.cancel(true);
      if (!grace.isZero()) {
        thread.join(grace.toMillis());
      }
    }
  }
}
