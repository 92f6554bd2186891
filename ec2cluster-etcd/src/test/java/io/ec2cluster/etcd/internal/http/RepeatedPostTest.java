package io.ec2cluster.etcd.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RepeatedPostTest {
  private final Map<InetSocketAddress, List<String>> byConnection = new ConcurrentHashMap<>();
  private HttpServer server;
  private RepeatedPost post;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/raft",
        exchange -> {
          String text =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          byConnection
              .computeIfAbsent(exchange.getRemoteAddress(), any -> new CopyOnWriteArrayList<>())
              .add(text);
          if (!text.equals("dropped")) {
            exchange.sendResponseHeaders(text.equals("refused") ? 400 : 204, -1);
          }
          exchange.close();
        });
    server.start();
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/raft");
    HttpRequest.Builder request = HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(30));
    post =
        new RepeatedPost(
            request.POST(HttpRequest.BodyPublishers.noBody()).build(), Optional.empty());
  }

  @AfterEach
  void stop() throws IOException {
    post.close();
    server.stop(0);
  }

  @Test
  void messagesShareAConnectionUntilOneIsRefusedOrLost() throws IOException {
    for (String text : List.of("a", "b", "refused", "c", "dropped", "d", "e")) {
      send(text);
    }

    assertThat(byConnection.values())
        .containsExactlyInAnyOrder(
            List.of("a", "b", "refused"), List.of("c", "dropped"), List.of("d", "e"));
  }

  @Test
  void aNewConnectionThatFailsIsReported() {
    assertThatIOException().isThrownBy(() -> send("dropped"));
  }

  private void send(String text) throws IOException {
    post.send(text.getBytes(StandardCharsets.UTF_8));
  }
}
