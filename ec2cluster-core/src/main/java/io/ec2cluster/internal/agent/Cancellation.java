package io.ec2cluster.internal.agent;

import java.util.Optional;
import java.util.function.Supplier;

/** Lets any thread interrupt a piece of work, and nothing that its thread does afterwards. */
final class Cancellation {
  private Optional<Thread> running = Optional.empty();
  private boolean cancelled;

  <T> T run(Supplier<T> work) {
    track(Optional.of(Thread.currentThread()));
    try {
      return work.get();
    } finally {
      track(Optional.empty());
    }
  }

  /** Interrupts the work that is under way, once. */
  synchronized void cancel() {
    if (running.isPresent() && !cancelled) {
      cancelled = true;
      running.get().interrupt();
    }
  }

  private synchronized void track(Optional<Thread> thread) {
    running = thread;
    if (cancelled) {
      boolean unused = Thread.interrupted();
      cancelled = false;
    }
  }
}
