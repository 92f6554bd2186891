package io.ec2cluster.internal.plan;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.DaemonThreads.Work;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Runs clean-up work so that an interruption of the operation, such as a second Ctrl-C, does not
 * stop it. Its time is limited.
 *
 * @param bound the time after which the work is given up
 */
public record UninterruptedWork(Duration bound) {

  /** Runs the work on a new thread, and waits for its end. Returns what it threw, if it failed. */
  public Optional<Throwable> run(Work work) {
    Future<Optional<Throwable>> task =
        DaemonThreads.submit(
            "clean-up",
            () -> {
              work.run();
              return Optional.empty();
            });
    try {
      return Uninterruptibles.getUninterruptibly(task, bound);
    } catch (TimeoutException overdue) {
      task.cancel(true);
      return Optional.of(new DeadlineException("given up after " + Durations.text(bound), overdue));
    } catch (ExecutionException failed) {
      // Passed to the operation's thread, which classifies it or throws it again if it is an Error.
      return Optional.ofNullable(failed.getCause());
    }
  }
}
