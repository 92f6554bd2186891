package io.ec2cluster.internal.health.view;

import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.json.JsonRecordReader;
import io.ec2cluster.internal.os.text.JsonTree;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP connection to an agent. The JDK's clients cannot tune TCP's keepalive, by which a request
 * that waits notices a dead machine in 5 s, at no cost for the agent. An interrupt closes it. Not
 * thread-safe.
 */
final class AgentConnection implements Closeable {
  /** For the connection, and again for an answer that is due. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** By name, because the application may run without the module jdk.net. */
  private static final Map<String, Object> KEEPALIVE =
      Map.of("SO_KEEPALIVE", true, "TCP_KEEPIDLE", 2, "TCP_KEEPINTERVAL", 1, "TCP_KEEPCOUNT", 3);

  private static final int LONGEST_HEAD = 4096;
  private static final Pattern STATUS = Pattern.compile("^HTTP/1\\.\\d (\\d{3})");
  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,6})$");
  private static final Pattern TAG = Pattern.compile("(?im)^etag: *\"(\\w+)\"$");
  private static final String NO_AGENT =
      "no agent answers there; expected the port of 'agent.listen', by default 8008";

  private final AgentAddress address;
  private final String prefix;
  private final SocketChannel channel;
  private final InputStream in;

  /** An answer; the tag is empty from an agent that knows no long polls. */
  record Response(int status, String tag, String body) {
    <T extends Record> T as(Class<T> type) throws IOException {
      try {
        JsonTree json = JsonTree.parse(body);
        if (status != HttpURLConnection.HTTP_OK) {
          throw new IOException(
              "HTTP "
                  + status
                  + ": "
                  + json.find("error").flatMap(JsonTree::scalar).orElse(NO_AGENT));
        }
        return JsonRecordReader.read(json, type);
      } catch (UsageException | IllegalArgumentException other) {
        throw new IOException(NO_AGENT, other);
      }
    }
  }

  /**
   * Connects.
   *
   * @param engine empty if the nodes run only one
   */
  AgentConnection(AgentAddress address, Optional<String> engine) throws IOException {
    this.address = address;
    this.prefix = engine.map(id -> "/" + id + "/").orElse("/");
    InetAddress host = InetAddress.getByName(address.host());
    this.channel = SocketChannel.open();
    try {
      for (SocketOption<?> option : channel.supportedOptions()) {
        tune(channel, option);
      }
      channel
          .socket()
          .connect(new InetSocketAddress(host, address.port()), (int) TIMEOUT.toMillis());
      this.in = new BufferedInputStream(channel.socket().getInputStream());
    } catch (IOException | RuntimeException failed) {
      channel.close();
      throw new IOException(reason(failed), failed);
    }
  }

  private static <T> void tune(SocketChannel channel, SocketOption<T> option) throws IOException {
    Object value = KEEPALIVE.get(option.name());
    if (value != null) {
      channel.setOption(option, option.type().cast(value));
    }
  }

  /** A failure's message, which some lack. */
  static String reason(Exception failure) {
    return Optional.ofNullable(failure.getMessage()).orElse(failure.getClass().getSimpleName());
  }

  /**
   * Sends a request.
   *
   * @param target the last word of the path, and the query
   * @param wait for how long the agent may hold it
   */
  Response get(String target, Duration wait) throws IOException {
    String request = "GET " + prefix + target + " HTTP/1.1\r\nHost: " + address + "\r\n\r\n";
    channel.socket().setSoTimeout((int) wait.plus(TIMEOUT).toMillis());
    channel.socket().getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    String head = head();
    int status = Integer.parseInt(find(STATUS, head).orElseThrow(() -> new IOException(NO_AGENT)));
    int length = Integer.parseInt(find(LENGTH, head).orElseThrow(() -> new IOException(NO_AGENT)));
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new EOFException("the connection was closed in the middle of the answer");
    }
    return new Response(
        status, find(TAG, head).orElse(""), new String(body, StandardCharsets.UTF_8));
  }

  private String head() throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the connection was closed without an answer");
      }
      if (head.length() == LONGEST_HEAD) {
        throw new IOException(NO_AGENT);
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static Optional<String> find(Pattern field, String head) {
    Matcher found = field.matcher(head);
    return found.find() ? Optional.of(found.group(1)) : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
