package io.ec2cluster.postgres.internal.jdbc;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * Tells a dead server from one whose agent is merely stopped. No change of primary ends the wait
 * for a dead replica, or for a primary that reboots. Not thread-safe.
 */
final class DeadServerProbe {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final int MOST_MISSES = 5;

  /** After a success, because each probe makes Postgres start a process. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final SocketAddress address;
  private int misses;
  private long due = System.nanoTime();

  DeadServerProbe(SocketAddress address) {
    this.address = address;
  }

  /** Whether its port has been closed or silent for a while. A proxy may refuse for a moment. */
  boolean isDead() {
    if (System.nanoTime() - due < 0) {
      return false;
    }
    try (Socket socket = new Socket()) {
      socket.connect(address, (int) CONNECT_TIMEOUT.toMillis());
    } catch (ConnectException | SocketTimeoutException | NoRouteToHostException missed) {
      return ++misses >= MOST_MISSES;
    } catch (IOException notAsked) {
      return false;
    }
    misses = 0;
    due = System.nanoTime() + PAUSE.toNanos();
    return false;
  }
}
