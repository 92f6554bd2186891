package io.ec2cluster.elb.internal.demo;

import com.google.common.base.Splitter;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clients that send one request after the other and never repeat one, so every failure is counted.
 */
final class Clients implements AutoCloseable {
  static final int COUNT = 15;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Pattern ANSWER = Pattern.compile("HTTP/1\\.[01] (\\d{3}) ");

  private final InetSocketAddress address;
  private final ExecutorService threads = Executors.newFixedThreadPool(COUNT);
  private final Multiset<Result> results = ConcurrentHashMultiset.create();

  /**
   * What became of a request.
   *
   * @param text the service and its release, or why the request failed
   */
  record Result(boolean succeeded, String text) {}

  private Clients(InetSocketAddress address) {
    this.address = address;
  }

  static Clients start(InetSocketAddress address) {
    Clients clients = new Clients(address);
    for (int i = 0; i < COUNT; i++) {
      clients.threads.execute(clients::send);
    }
    return clients;
  }

  ImmutableMultiset<Result> results() {
    return ImmutableMultiset.copyOf(results);
  }

  private void send() {
    while (!threads.isShutdown()) {
      results.add(request(address));
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** Uses a plain socket, because the JDK's HTTP clients repeat a failed GET by themselves. */
  static Result request(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, (int) TIMEOUT.toMillis());
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      return parse(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException failure) {
      return new Result(false, "no answer");
    }
  }

  private static Result parse(String answer) {
    Matcher status = ANSWER.matcher(answer);
    List<String> parts = Splitter.on("\r\n\r\n").limit(2).splitToList(answer);
    if (!status.lookingAt() || parts.size() < 2 || !parts.get(1).endsWith("\n")) {
      return new Result(false, "cut off");
    }
    String body = parts.get(1).strip();
    return switch (status.group(1)) {
      case "200" -> new Result(true, body);
      case "500" -> new Result(false, "error 500 from " + body);
      default -> new Result(false, "error " + status.group(1) + " from HAProxy");
    };
  }

  /** Waits for the requests that are under way. */
  @Override
  public void close() {
    threads.shutdown();
    Uninterruptibles.awaitTerminationUninterruptibly(threads);
  }
}
