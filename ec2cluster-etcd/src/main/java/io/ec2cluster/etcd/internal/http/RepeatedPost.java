package io.ec2cluster.etcd.internal.http;

import com.google.common.primitives.Bytes;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Posts messages that may be lost, one after the other on one connection. Go's server keeps that
 * open in HTTP/1.0 if it is asked to and its answer has no body (net/http, {@code
 * wants10KeepAlive}). For use by one thread, whose interruption closes the connection.
 */
public final class RepeatedPost implements Closeable {
  private static final int NO_CONTENT = 204;

  private final HttpRequest request;
  private final Optional<SSLContext> tls;
  private @Nullable Socket kept;

  /** Takes what {@link SingleRequest#send} takes. */
  public RepeatedPost(HttpRequest request, Optional<SSLContext> tls) {
    this.request = request;
    this.tls = tls;
  }

  /**
   * Waits for the answer, whatever it says. If the server has closed the idle connection, the
   * message is lost, and the next one gets a new connection.
   *
   * @throws IOException if a new connection fails
   */
  public void send(byte[] message) throws IOException {
    boolean reused = kept != null;
    Socket link = kept == null ? SingleRequest.connect(request, tls) : kept;
    kept = link;
    try {
      byte[] head = SingleRequest.head(request, message.length, "keep-alive");
      link.getOutputStream().write(Bytes.concat(head, message));
      if (SingleRequest.readHead(new BufferedInputStream(link.getInputStream())) != NO_CONTENT) {
        close();
      }
    } catch (IOException failure) {
      close();
      if (!reused) {
        throw failure;
      }
    }
  }

  @Override
  public void close() throws IOException {
    Socket link = kept;
    kept = null;
    if (link != null) {
      link.close();
    }
  }
}
