package io.ec2cluster.postgres.internal.jdbc;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tells a frozen server from one that merely lags or has no primary, by logging in now and then.
 * The kernel accepts connections for a frozen server, so its port proves nothing. Thread-safe.
 */
final class FrozenServerProbe {
  static final Duration PATIENCE = Duration.ofSeconds(20);

  /** Also before the first login, so that a failover or an agent's restart causes few. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final Session model;
  private final Thread thread;
  private volatile boolean frozen;

  /** Begins to log in as this session did. */
  FrozenServerProbe(Session model) {
    this.model = model;
    this.thread = Session.spawn("probe", this::run);
  }

  boolean isFrozen() {
    return frozen;
  }

  void stop() {
    thread.interrupt();
  }

  private void run() {
    try {
      do {
        Thread.sleep(PAUSE.toMillis());
      } while (answers());
      frozen = true;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** A refusal is an answer too, such as that of a server with too many clients. */
  private boolean answers() throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      Session session = model.another();
      try {
        session
            .logIn(Session.NEW_THREAD)
            .get(end - System.nanoTime(), TimeUnit.NANOSECONDS)
            .close();
        return true;
      } catch (TimeoutException silent) {
        return false;
      } catch (ExecutionException | SQLException failed) {
        if (!isTimeout(failed)) {
          return true;
        }
      } finally {
        session.abort("the probe is over");
      }
    }
  }

  private static boolean isTimeout(Throwable failed) {
    return failed instanceof SocketTimeoutException
        || (failed.getCause() != null && isTimeout(failed.getCause()));
  }
}
