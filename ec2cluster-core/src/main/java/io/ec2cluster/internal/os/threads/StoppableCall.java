package io.ec2cluster.internal.os.threads;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.InterruptedOperationException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A blocking call on the thread that creates this object, which another thread can stop. */
public final class StoppableCall {
  private static final Logger LOG = LoggerFactory.getLogger(StoppableCall.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private final Thread caller = Thread.currentThread();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean stopped;

  /** Makes the call. If {@link #stop} ends it, it returns with the thread not interrupted. */
  public void run(Runnable call) {
    try {
      call.run();
    } catch (InterruptedOperationException interrupted) {
      if (!stopped) {
        throw interrupted;
      }
    } finally {
      end();
    }
  }

  private synchronized void end() {
    ended.countDown();
    if (stopped) {
      Thread.interrupted();
    }
  }

  /** Interrupts the call, and waits for its end. A thread that has moved on is left alone. */
  public void stop() {
    synchronized (this) {
      if (ended.getCount() == 0) {
        return;
      }
      stopped = true;
      caller.interrupt();
    }
    if (!Uninterruptibles.awaitUninterruptibly(ended, STOP_TIMEOUT)) {
      LOG.warn(
          "the thread {} has not stopped within {} s", caller.getName(), STOP_TIMEOUT.toSeconds());
    }
  }
}
