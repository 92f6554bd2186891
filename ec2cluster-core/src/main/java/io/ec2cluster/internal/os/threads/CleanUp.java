package io.ec2cluster.internal.os.threads;

/** Work that has to be done even when its thread was told to end. */
@FunctionalInterface
public interface CleanUp {
  void run() throws InterruptedException;

  /** Clears the thread's interrupt flag while the work runs, and sets it again afterwards. */
  static void evenIfInterrupted(CleanUp work) throws InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      work.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
