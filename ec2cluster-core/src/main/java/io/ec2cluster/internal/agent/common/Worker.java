package io.ec2cluster.internal.agent.common;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.os.threads.DaemonThreads.Work;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * A thread that repeats some work until it is interrupted. A failure is reported once, and the next
 * round tries again. Only an {@link Error} ends the thread, and with it the agent.
 */
public final class Worker {
  /** A last resort, because changes limit the time for undoing their steps themselves. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(20);

  private final Thread thread;
  private final Loop loop;
  private final AgentLog log;
  private final Consumer<Throwable> faults;
  private final CountDownLatch first = new CountDownLatch(1);

  /** Needed beside the interrupt, which a round may mistake for the cancellation of an action. */
  private volatile boolean ending;

  /** What a thread repeats, and how it waits between two rounds. */
  public record Loop(String name, Work round, Work awaitNextRound) {}

  /**
   * Creates a worker without starting it.
   *
   * @param faults receives errors that end the thread
   */
  public Worker(Loop loop, AgentLog log, Consumer<Throwable> faults) {
    this.loop = loop;
    this.log = log;
    this.faults = faults;
    this.thread = new Thread(this::work, loop.name());
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Waits until the first round has ended, successfully or not. */
  public void awaitFirst() throws InterruptedException {
    first.await();
  }

  /** Asks the thread to end. */
  public void end() {
    ending = true;
    thread.interrupt();
  }

  /** Waits for the thread to finish its present work. */
  public void join() {
    Uninterruptibles.joinUninterruptibly(thread, STOP_TIMEOUT);
  }

  private void work() {
    try {
      round();
      first.countDown();
      while (!ending) {
        loop.awaitNextRound().run();
        round();
      }
    } catch (InterruptedException | InterruptedOperationException end) {
      Thread.currentThread().interrupt();
    } catch (Error fault) {
      faults.accept(fault);
    } finally {
      first.countDown();
    }
  }

  private void round() throws InterruptedException {
    try {
      loop.round().run();
      log.clearWarning(thread.getName());
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (RuntimeException failed) {
      // The interrupt that ends the thread may arrive wrapped in any exception.
      if (!ending) {
        String why =
            failed instanceof Ec2ClusterException ? failed.getMessage() : failed.toString();
        log.warn(thread.getName(), "not done, will be retried: " + why);
      }
    }
  }
}
