package io.ec2cluster.elb.internal.balancer.haproxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** What HAProxy's {@code agent-check} asks: it says "ready 100%" to everybody who connects. */
final class ServerAgent implements AutoCloseable {
  private static final byte[] READY = "ready 100%\n".getBytes(StandardCharsets.US_ASCII);

  private final ServerSocket door;
  private final AtomicInteger asked = new AtomicInteger();
  private volatile Duration delay = Duration.ZERO;

  private ServerAgent(ServerSocket door) {
    this.door = door;
  }

  static ServerAgent start() throws IOException {
    ServerAgent agent = new ServerAgent(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    Thread thread = new Thread(agent::answer, "agent of a server");
    thread.setDaemon(true);
    thread.start();
    return agent;
  }

  private void answer() {
    while (!door.isClosed()) {
      try (Socket caller = door.accept()) {
        asked.incrementAndGet();
        Thread.sleep(delay.toMillis());
        caller.getOutputStream().write(READY);
      } catch (IOException gone) {
        // HAProxy hung up, or the test is over.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /** From now on it takes so long to answer. */
  void answersAfter(Duration newDelay) {
    delay = newDelay;
  }

  int asked() {
    return asked.get();
  }

  /** The options by which a server in HAProxy's configuration heeds it. */
  String options() {
    return "agent-check agent-addr 127.0.0.1 agent-port %d agent-inter 50ms"
        .formatted(door.getLocalPort());
  }

  @Override
  public void close() {
    try {
      door.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
