package io.ec2cluster.internal.agent.http;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.Time;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Serves all clients in one thread. No client can block it, because answers are made from known
 * data. A new client is always accepted; if there are too many connections, the one served longest
 * ago is closed.
 */
final class HttpLoop implements AutoCloseable {
  private static final int MOST = 512;

  /** The pause between checks for connections that take too long. */
  private static final Duration TICK = Duration.ofMillis(500);

  /** The time limit for a request to arrive, and for an answer to be received. */
  private static final Duration SLOWEST = Duration.ofSeconds(3);

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Time time = Time.system();
  private final ServerSocketChannel server;
  private final Selector selector;
  private final Function<Optional<HttpRequest>, ByteBuffer> answers;
  private final Thread thread = new Thread(this::run, "ec2cluster-agent-http");

  /** Ordered by when they were last served. */
  private final Map<SelectionKey, HttpConnection> connections = new LinkedHashMap<>();

  /**
   * Creates a loop; {@link #start} starts it.
   *
   * @param server a socket that is already listening
   */
  HttpLoop(ServerSocketChannel server, Function<Optional<HttpRequest>, ByteBuffer> answers)
      throws IOException {
    this.server = server;
    this.answers = answers;
    this.selector = Selector.open();
    server.configureBlocking(false);
    server.register(selector, SelectionKey.OP_ACCEPT);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  private void run() {
    long checkedAt = time.nanos();
    while (server.isOpen()) {
      try {
        selector.select(this::turn, connections.isEmpty() ? 0 : TICK.toMillis());
      } catch (IOException failure) {
        // Only a temporary shortage of memory or file descriptors.
        rest();
      }
      if (time.nanos() - checkedAt > TICK.toNanos()) {
        checkedAt = time.nanos();
        ImmutableList.copyOf(connections.keySet()).forEach(this::endLate);
      }
    }
  }

  private void turn(SelectionKey key) {
    if (key.isValid() && key.isAcceptable()) {
      accept();
    } else {
      serve(key);
    }
  }

  /** Accepts all waiting clients before the connected ones get their next turn. */
  private void accept() {
    try {
      for (int i = 0; i < MOST; i++) {
        SocketChannel client = server.accept();
        if (client == null) {
          return;
        }
        if (connections.size() >= MOST) {
          end(connections.keySet().iterator().next());
        }
        client.configureBlocking(false);
        SelectionKey key = client.register(selector, SelectionKey.OP_READ);
        connections.put(key, new HttpConnection(client, answers, time.nanos()));
        serve(key);
      }
    } catch (IOException failure) {
      // If no file descriptor is left, closes the connection served longest ago, so that the next
      // client can use its descriptor.
      connections.keySet().stream().findFirst().ifPresentOrElse(this::end, HttpLoop::rest);
    }
  }

  private void serve(SelectionKey key) {
    HttpConnection connection = connections.remove(key);
    if (connection == null) {
      return;
    }
    connections.put(key, connection);
    try {
      int next = connection.serve(time.nanos());
      if (next == HttpConnection.ENDED) {
        end(key);
      } else {
        key.interestOps(next);
      }
    } catch (IOException | RuntimeException gone) {
      end(key);
    }
  }

  private void endLate(SelectionKey key) {
    HttpConnection connection = connections.get(key);
    if (connection != null) {
      Duration longest = connection.isIdle() ? IDLE_TIMEOUT : SLOWEST;
      if (time.nanos() - connection.since() > longest.toNanos()) {
        end(key);
      }
    }
  }

  private void end(SelectionKey key) {
    connections.remove(key);
    close(key.channel());
  }

  private static void rest() {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(10));
  }

  private static void close(Closeable channel) {
    try {
      channel.close();
    } catch (IOException gone) {
      // It counts as closed in any case.
      return;
    }
  }

  /** Stops the loop at once. */
  @Override
  public void close() {
    close(server);
    selector.wakeup();
    Uninterruptibles.joinUninterruptibly(thread, STOP_TIMEOUT);
    ImmutableList.copyOf(connections.keySet()).forEach(this::end);
    close(selector);
  }
}
