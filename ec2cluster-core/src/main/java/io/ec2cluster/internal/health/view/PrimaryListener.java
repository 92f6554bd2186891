package io.ec2cluster.internal.health.view;

import io.ec2cluster.Time;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Subscription;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls an application's listener with each new primary, on a thread of its own. */
public final class PrimaryListener implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryListener.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final Consumer<PrimaryListener> onClose;
  private final Thread thread;
  private volatile boolean closed;

  /** Where the primaries come from. */
  @FunctionalInterface
  public interface Source {
    Primary awaitOther(Optional<Primary> last) throws InterruptedException;
  }

  /** Starts it. */
  public PrimaryListener(
      Source source, Consumer<Primary> callback, Time time, Consumer<PrimaryListener> onClose) {
    this.onClose = onClose;
    this.thread =
        DaemonThreads.start(
            "listener",
            () -> {
              Optional<Primary> last = Optional.empty();
              while (!closed) {
                Primary next = source.awaitOther(last);
                boolean heard = call(callback, next);
                last = heard ? Optional.of(next) : Optional.empty();
                if (!heard) {
                  time.sleep(RETRY_PAUSE);
                }
              }
            });
  }

  private boolean call(Consumer<Primary> callback, Primary primary) {
    try {
      if (!closed) {
        callback.accept(primary);
      }
      return true;
    } catch (RuntimeException | Error failed) {
      LOG.warn("a listener failed for {}, and is called again", primary, failed);
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
    if (thread != Thread.currentThread()) {
      thread.interrupt();
    }
    DaemonThreads.join(thread);
    onClose.accept(this);
  }
}
