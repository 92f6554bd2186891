package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work on a thread of its own, because a thread that reads from a socket cannot be interrupted. */
record Background<T>(Future<T> task) {
  static <T> Background<T> start(Callable<T> work) {
    return new Background<>(DaemonThreads.submit("migration", work));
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
      if (failure.getCause() instanceof SQLException own) {
        throw own;
      }
      throw DaemonThreads.causeOf(failure);
    }
  }
}
