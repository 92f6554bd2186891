package io.ec2cluster.cli;

import io.ec2cluster.cli.internal.output.ProgressText;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stops the operation cleanly when the process receives SIGINT or SIGTERM. It interrupts the
 * operation's thread and waits until the operation has reported the state that it leaves. If a step
 * ignores the interruption, the wait is limited. A clean-up may take as long as it needs, because
 * it must not be cut off; the runner limits its time.
 *
 * <p>Runs as a shutdown hook. When all hooks have ended, the virtual machine exits with 128 + the
 * signal's number (Java API, Runtime). The operation's thread may call {@code System.exit} after
 * {@link #onOperationEnded()}. That call waits for this hook, which then ends at once.
 */
final class SignalHandler implements Runnable {
  private static final Duration SILENCE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Thread worker;
  private final Supplier<Optional<String>> activity;
  private final BooleanSupplier cleansUp;
  private final Consumer<String> print;
  private final Duration silence;
  private final Duration timeout;
  private final CountDownLatch end = new CountDownLatch(1);

  /**
   * Creates the hook.
   *
   * @param worker the operation's thread
   * @param activity the step that is running
   * @param cleansUp whether the operation is undoing what it had begun
   * @param print where to say what the process is waiting for
   * @param silence how long to wait before saying so
   * @param timeout how long to wait after that, unless a clean-up is running
   */
  SignalHandler(
      Thread worker,
      Supplier<Optional<String>> activity,
      BooleanSupplier cleansUp,
      Consumer<String> print,
      Duration silence,
      Duration timeout) {
    this.worker = worker;
    this.activity = activity;
    this.cleansUp = cleansUp;
    this.print = print;
    this.silence = silence;
    this.timeout = timeout;
  }

  /** The hook for an operation that this thread is about to run. */
  static SignalHandler ofThisThread(ProgressText progress) {
    return new SignalHandler(
        Thread.currentThread(),
        progress::activity,
        progress::cleansUp,
        progress::printAside,
        SILENCE,
        TIMEOUT);
  }

  /**
   * Called when the operation has ended, so that there is nothing left to interrupt or to wait for.
   */
  void onOperationEnded() {
    end.countDown();
  }

  @Override
  public void run() {
    if (end.getCount() == 0) {
      return;
    }
    worker.interrupt();
    try {
      if (!hasEndedWithin(silence)) {
        print("ending; waiting up to " + TimeLimit.rounded(timeout) + " for " + step());
        while (!hasEndedWithin(timeout)) {
          if (!cleansUp.getAsBoolean()) {
            print(
                step() + " did not end in time; 'ec2cluster status' shows the state that is left");
            return;
          }
          print(
              "taking back what was begun, at "
                  + step()
                  + "; waiting, since it must not be cut off");
        }
      }
    } catch (InterruptedException nobodyWaitsForTheHook) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean hasEndedWithin(Duration time) throws InterruptedException {
    return end.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private String step() {
    return activity.get().map(name -> "'" + name + "'").orElse("the operation");
  }

  private void print(String message) {
    print.accept("ec2cluster: " + message);
  }
}
