package io.ec2cluster.etcd.internal.http;

import com.google.common.primitives.Bytes;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One request in HTTP/1.0, on a connection of its own. The answer is never chunked, and so has no
 * trailer. etcd's gateway ends its refusals in HTTP/1.1 with one (grpc-gateway, pull request 188),
 * and recent updates of Java's client then fail with "CR expected" and drop the body. Nothing is
 * ever sent twice. For use by one thread, whose interruption closes the connection.
 */
public final class SingleRequest implements Closeable {
  private static final int CONNECT_TIMEOUT_MILLIS = 2000;
  private static final int LONGEST_HEAD = 16 * 1024;
  private static final int LONGEST_TEXT = 16 * 1024 * 1024;
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");

  private final Socket socket;
  private final DataInputStream body;
  private final int status;

  private SingleRequest(Socket socket) throws IOException {
    this.socket = socket;
    this.body = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    this.status = readHead(body);
  }

  /**
   * Sends a request, and reads the head of its answer.
   *
   * @param request method, URL and headers; its time-out limits each wait for more of the answer
   * @param content the body, instead of the request's
   * @param tls the context for an https URL
   */
  public static SingleRequest send(HttpRequest request, byte[] content, Optional<SSLContext> tls)
      throws IOException {
    Socket link = connect(request, tls);
    try {
      link.getOutputStream().write(Bytes.concat(head(request, content.length, "close"), content));
      return new SingleRequest(link);
    } catch (IOException | RuntimeException failure) {
      link.close();
      throw failure;
    }
  }

  static Socket connect(HttpRequest request, Optional<SSLContext> tls) throws IOException {
    URI url = request.uri();
    boolean secure = "https".equals(url.getScheme());
    int usualPort = secure ? 443 : 80;
    int port = url.getPort() < 0 ? usualPort : url.getPort();
    Socket socket = SocketChannel.open().socket();
    try {
      socket.connect(new InetSocketAddress(url.getHost(), port), CONNECT_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(Math.toIntExact(request.timeout().orElseThrow().toMillis()));
      return secure ? secured(socket, url.getHost(), port, tls) : socket;
    } catch (IOException | RuntimeException failure) {
      socket.close();
      throw failure;
    }
  }

  private static Socket secured(Socket plain, String host, int port, Optional<SSLContext> tls)
      throws IOException {
    SSLSocketFactory factory =
        tls.isPresent()
            ? tls.get().getSocketFactory()
            : (SSLSocketFactory) SSLSocketFactory.getDefault();
    SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }

  static byte[] head(HttpRequest request, int length, String connection) {
    StringBuilder head = new StringBuilder();
    head.append(request.method()).append(' ').append(request.uri().getRawPath());
    head.append(" HTTP/1.0\r\nHost: ").append(request.uri().getRawAuthority());
    request
        .headers()
        .map()
        .forEach(
            (name, values) -> values.forEach(value -> head.append("\r\n" + name + ": " + value)));
    head.append("\r\nConnection: ").append(connection);
    head.append("\r\nContent-Length: ").append(length).append("\r\n\r\n");
    return head.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  static int readHead(InputStream answer) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0 && head.length() < LONGEST_HEAD) {
      int next = answer.read();
      if (next < 0) {
        throw new EOFException("the connection was closed without an answer");
      }
      head.append((char) next);
    }
    Matcher status = STATUS.matcher(head);
    if (!status.lookingAt()) {
      throw new ProtocolException("the answer is no HTTP");
    }
    return Integer.parseInt(status.group(1));
  }

  public int status() {
    return status;
  }

  /** The body of the answer, as it comes. */
  public DataInputStream body() {
    return body;
  }

  /** The whole body of the answer. */
  public String text() throws IOException {
    return new String(body.readNBytes(LONGEST_TEXT), StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
