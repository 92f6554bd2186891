package io.ec2cluster.internal.cloud.aws;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** GetItem and PutItem as {@link DynamoDbTable} sends them, without a process of its own. */
final class SmallDynamoDb implements AutoCloseable {
  private final Map<String, String> items = new HashMap<>();
  private final HttpServer server;

  SmallDynamoDb() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String key = text("key", request);
    String stored = items.getOrDefault(key, "{}");
    if (!request.contains("\"Item\"")) {
      // The request of the last write has the item where the answer has it.
      send(exchange, 200, stored);
    } else if (text(":nonce", request).equals(text("nonce", stored))) {
      items.put(key, request);
      send(exchange, 200, "{}");
    } else {
      send(exchange, 400, "{\"__type\": \"ConditionalCheckFailedException\"}");
    }
  }

  private static String text(String attribute, String json) {
    Matcher found = Pattern.compile("\"" + attribute + "\":\\{\"S\":\"([^\"]*)\"").matcher(json);
    return found.find() ? found.group(1) : "";
  }

  private static void send(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
