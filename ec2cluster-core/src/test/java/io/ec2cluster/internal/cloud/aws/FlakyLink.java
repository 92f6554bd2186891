package io.ec2cluster.internal.cloud.aws;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Stands before a service, lets each request fail once, and passes its repetition on. */
final class FlakyLink implements AutoCloseable {
  /** How a request fails. */
  enum Fault {
    SERVER_ERROR,
    THROTTLING,
    /** The service carries the request out, and half of its answer arrives. */
    CUT_OFF
  }

  private final HttpServer server;
  private final URI service;
  private final Fault fault;
  private final Set<String> failed = new HashSet<>();
  private int failures;

  FlakyLink(URI service, Fault fault) throws IOException {
    this.service = service;
    this.fault = fault;
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  synchronized int failures() {
    return failures;
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      // A body for S3 is signed anew for each attempt.
      String request =
          exchange.getRequestURI()
              + new String(body, StandardCharsets.UTF_8).replaceAll("signature=\\w+", "");
      if (failed.remove(request)) {
        pass(exchange, body, 1);
        return;
      }
      failed.add(request);
      failures++;
      if (fault == Fault.CUT_OFF) {
        pass(exchange, body, 2);
      } else {
        exchange.sendResponseHeaders(fault == Fault.THROTTLING ? 429 : 500, -1);
      }
    }
  }

  /** A refusal always arrives whole, because it is short. */
  private void pass(HttpExchange exchange, byte[] body, int divisor) throws IOException {
    HttpURLConnection call =
        (HttpURLConnection)
            service.resolve(exchange.getRequestURI()).toURL().openConnection(Proxy.NO_PROXY);
    call.setRequestMethod(exchange.getRequestMethod());
    exchange.getRequestHeaders().forEach((name, all) -> call.setRequestProperty(name, all.get(0)));
    if (body.length > 0) {
      call.setDoOutput(true);
      call.getOutputStream().write(body);
    }
    int status = call.getResponseCode();
    try (InputStream stream = status < 400 ? call.getInputStream() : call.getErrorStream()) {
      byte[] answer = stream.readAllBytes();
      if (answer.length == 0 && divisor > 1) {
        // Of an answer that has only headers, none arrives.
        return;
      }
      Optional.ofNullable(call.getHeaderField("ETag"))
          .ifPresent(tag -> exchange.getResponseHeaders().set("ETag", tag));
      exchange.sendResponseHeaders(status, answer.length);
      exchange.getResponseBody().write(answer, 0, answer.length / (status < 400 ? divisor : 1));
      exchange.getResponseBody().flush();
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
