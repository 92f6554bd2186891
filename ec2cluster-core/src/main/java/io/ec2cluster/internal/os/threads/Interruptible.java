package io.ec2cluster.internal.os.threads;

import io.ec2cluster.InterruptedOperationException;

/** A computation that can be interrupted. */
@FunctionalInterface
public interface Interruptible<T> {
  /** Computes the value. */
  T get() throws InterruptedException;

  /**
   * Runs a computation where {@link InterruptedException} cannot be thrown. An interruption sets
   * the thread's interrupt flag and throws {@link InterruptedOperationException} instead.
   */
  static <T> T ask(Interruptible<T> question) {
    return ask(
        "interrupted while the server on this node was asked; it is left as it is", question);
  }

  /** The same with another message for an interruption. */
  static <T> T ask(String message, Interruptible<T> question) {
    try {
      return question.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(message, interrupted);
    }
  }
}
