package io.ec2cluster.postgres.internal.migration;

import com.google.common.base.Throwables;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.spi.TimeLimit;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work on a thread of its own, because a thread that reads from a socket cannot be interrupted. */
final class Background<T> {
  private final FutureTask<T> task;

  private Background(FutureTask<T> task) {
    this.task = task;
  }

  static <T> Background<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task, "migration");
    thread.setDaemon(true);
    thread.start();
    return new Background<>(task);
  }

  /** The result, or what the work has thrown. */
  T await(Duration timeout) throws InterruptedException, SQLException {
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException silent) {
      throw new DeadlineException(
          "the source did not answer within %s: see whether it runs and what it waits for, then repeat the command"
              .formatted(TimeLimit.rounded(timeout)),
          silent);
    } catch (ExecutionException failure) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      Throwables.throwIfInstanceOf(cause, SQLException.class);
      Throwables.throwIfUnchecked(cause);
      throw new IllegalStateException(cause);
    }
  }

  void cancel() {
    task.cancel(true);
  }
}
