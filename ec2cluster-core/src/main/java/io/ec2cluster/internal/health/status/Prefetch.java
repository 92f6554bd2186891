package io.ec2cluster.internal.health.status;

import com.google.common.base.Suppliers;
import io.ec2cluster.internal.os.threads.Caller;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.Interruptible;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Asks slow questions side by side, for a command that the agent runs. Elsewhere each is asked when
 * its answer is needed, because the engine may be a plug-in, which need not be thread-safe.
 */
final class Prefetch implements AutoCloseable {
  private final List<Future<?>> started = new ArrayList<>();

  /** The result waits for the answer, and throws what the question has thrown. */
  <T> Supplier<T> start(Supplier<T> question) {
    if (Caller.find().isEmpty()) {
      return Suppliers.memoize(question::get);
    }
    Future<T> answer = DaemonThreads.submit("status", question::get);
    started.add(answer);
    return () -> Interruptible.ask(() -> DaemonThreads.resultOf(answer));
  }

  /** Interrupts the questions that are still open. */
  @Override
  public void close() {
    started.forEach(answer -> answer.cancel(true));
  }
}
