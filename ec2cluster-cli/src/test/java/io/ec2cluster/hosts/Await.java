package io.ec2cluster.hosts;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Waits for what happens on hosts. */
final class Await {
  /** Far more than anything takes: no test here measures time. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  private Await() {}

  /** Repeats assertions until they hold, and fails with the last one if they never do. */
  static void until(Runnable assertions) {
    until(TIMEOUT, assertions);
  }

  /** The same for what takes minutes. */
  static void until(Duration timeout, Runnable assertions) {
    long begun = System.nanoTime();
    while (true) {
      long asked = System.nanoTime();
      try {
        assertions.run();
        return;
      } catch (AssertionError notYet) {
        if (asked - begun > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
          throw notYet;
        }
      }
      // Asking takes processor time from the hosts, so a long question is followed by a long pause.
      Uninterruptibles.sleepUninterruptibly(
          Comparators.min(PAUSE.plusNanos(System.nanoTime() - asked), LONGEST_PAUSE));
    }
  }

  /** Does something on all hosts at once, and waits for its end. */
  static void each(List<Host> hosts, Consumer<Host> action) {
    CompletableFuture<?>[] all =
        hosts.stream()
            .map(
                host ->
                    CompletableFuture.runAsync(
                        () -> action.accept(host), task -> new Thread(task).start()))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(all).join();
    } catch (CompletionException failed) {
      throw new AssertionError(String.valueOf(failed.getCause()), failed);
    }
  }
}
