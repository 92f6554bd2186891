package io.ec2cluster.internal.agent.http;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.host.Sockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves all clients in one thread. No client can block it, because answers are made from known
 * data. A new client is always accepted; if there are too many connections, the one served longest
 * ago is closed. Clients that make long polls are counted apart.
 */
final class HttpLoop implements AutoCloseable {
  private static final int MOST = 512;

  private static final int MOST_WATCHERS = 4096;

  /** The pause between checks whether a long poll is over. */
  private static final Duration WATCH_TICK = Duration.ofMillis(50);

  /** After so many answers to long polls, health checks and other agents get their turn. */
  private static final int BATCH = 32;

  /** The pause between checks for connections that take too long. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /** The time limit for a request to arrive, and for an answer to be received. */
  private static final Duration SLOWEST = Duration.ofSeconds(3);

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Time time = Time.system();
  private final ServerSocketChannel server;
  private final Selector selector;
  private final Function<Optional<HttpRequest>, ByteBuffer> answers;
  private final Function<HttpRequest, Optional<LongPoll>> longPolls;
  private final int mostWatchers = Math.min(MOST_WATCHERS, openFileLimit() / 4);
  private final Thread thread = new Thread(this::run, "ec2cluster-agent-http");

  /** Ordered by when they were last served. */
  private final Map<SelectionKey, HttpConnection> connections = new LinkedHashMap<>();

  private final Map<SelectionKey, HttpConnection> watchers = new LinkedHashMap<>();

  /**
   * Creates a loop; {@link #start} starts it.
   *
   * @param server a socket that is already listening
   */
  HttpLoop(
      ServerSocketChannel server,
      Function<Optional<HttpRequest>, ByteBuffer> answers,
      Function<HttpRequest, Optional<LongPoll>> longPolls)
      throws IOException {
    this.server = server;
    this.answers = answers;
    this.longPolls = longPolls;
    this.selector = Selector.open();
    server.configureBlocking(false);
    server.register(selector, SelectionKey.OP_ACCEPT);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** This process's limit of open files (proc(5)). Watchers must leave some for the heartbeats. */
  private static int openFileLimit() {
    try {
      Matcher limit =
          Pattern.compile("Max open files +(\\d{1,9})")
              .matcher(Files.readString(Path.of("/proc/self/limits")));
      return limit.find() ? Integer.parseInt(limit.group(1)) : Integer.MAX_VALUE;
    } catch (IOException noLinux) {
      return Integer.MAX_VALUE;
    }
  }

  private void run() {
    long checkedAt = time.nanos();
    long nextRelease = checkedAt;
    while (server.isOpen()) {
      try {
        long untilRelease =
            Math.max(1, Duration.ofNanos(nextRelease - time.nanos()).toMillis() + 1);
        long otherwise = connections.isEmpty() ? 0 : TICK.toMillis();
        selector.select(this::turn, watchers.isEmpty() ? otherwise : untilRelease);
      } catch (IOException failure) {
        // Only a temporary shortage of memory or file descriptors.
        rest();
      }
      if (time.nanos() - nextRelease >= 0 && release() < BATCH) {
        nextRelease = time.nanos() + WATCH_TICK.toNanos();
      }
      if (time.nanos() - checkedAt > TICK.toNanos()) {
        checkedAt = time.nanos();
        endLate(connections);
        endLate(watchers);
      }
    }
  }

  /** Answers some long polls that are over, and returns how many. */
  private int release() {
    long now = time.nanos();
    Map<TopologyFeed, String> tags = new HashMap<>();
    List<SelectionKey> over = new ArrayList<>();
    for (Map.Entry<SelectionKey, HttpConnection> watcher : watchers.entrySet()) {
      LongPoll poll = watcher.getValue().awaited().orElse(null);
      if (poll != null
          && over.size() < BATCH
          && (now - watcher.getValue().since() >= poll.timeout().toNanos()
              || !poll.tag()
                  .equals(tags.computeIfAbsent(poll.feed(), feed -> feed.current().tag())))) {
        over.add(watcher.getKey());
      }
    }
    over.forEach(this::serve);
    return over.size();
  }

  /** Without room a long poll is answered at once, and its client asks again after a pause. */
  private Optional<LongPoll> admit(HttpRequest request) {
    return watchers.size() < mostWatchers ? longPolls.apply(request) : Optional.empty();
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
        connections.put(key, new HttpConnection(client, answers, this::admit, time.nanos()));
        serve(key);
      }
    } catch (IOException failure) {
      // If no file descriptor is left, closes the connection served longest ago, so that the next
      // client can use its descriptor.
      connections.keySet().stream().findFirst().ifPresentOrElse(this::end, HttpLoop::rest);
    }
  }

  private void serve(SelectionKey key) {
    HttpConnection connection = (watchers.containsKey(key) ? watchers : connections).remove(key);
    if (connection == null) {
      return;
    }
    try {
      int next = connection.serve(time.nanos());
      if (next == HttpConnection.ENDED) {
        end(key);
      } else {
        (connection.isWatcher() ? watchers : connections).put(key, connection);
        key.interestOps(next);
      }
    } catch (IOException | RuntimeException gone) {
      end(key);
    }
  }

  private void endLate(Map<SelectionKey, HttpConnection> some) {
    long now = time.nanos();
    List<SelectionKey> late = new ArrayList<>();
    some.forEach((key, connection) -> {
      Duration longest = connection.isIdle() ? IDLE_TIMEOUT : SLOWEST;
      if (connection.awaited().isEmpty() && now - connection.since() > longest.toNanos()) {
        late.add(key);
      }
    });
    late.forEach(this::end);
  }

  private void end(SelectionKey key) {
    connections.remove(key);
    watchers.remove(key);
    Sockets.closeQuietly(key.channel());
  }

  private static void rest() {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(10));
  }

  /** Stops the loop at once. */
  @Override
  public void close() {
    Sockets.closeQuietly(server);
    selector.wakeup();
    Uninterruptibles.joinUninterruptibly(thread, STOP_TIMEOUT);
    ImmutableList.copyOf(connections.keySet()).forEach(this::end);
    ImmutableList.copyOf(watchers.keySet()).forEach(this::end);
    Sockets.closeQuietly(selector);
  }
}
