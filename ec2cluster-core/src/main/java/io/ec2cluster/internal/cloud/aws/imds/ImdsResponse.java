package io.ec2cluster.internal.cloud.aws.imds;

import com.google.common.collect.Comparators;
import io.ec2cluster.internal.os.text.HttpBodies;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * An answer of the metadata service.
 *
 * @param status the HTTP status
 * @param body the body, limited in size
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, so the array is no problem.
record ImdsResponse(int status, byte[] body) {
  /** User data has at most 16 KiB; everything else is smaller. */
  private static final int MAX_BODY = 1 << 16;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /** Sends a request. It never uses a proxy, because only this machine can reach the service. */
  static ImdsResponse send(
      URI endpoint, String method, String path, Map<String, String> headers, Duration remaining)
      throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) address(endpoint, path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setUseCaches(false);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(millis(Comparators.min(remaining, CONNECT_TIMEOUT)));
    connection.setReadTimeout(millis(remaining));
    headers.forEach(connection::setRequestProperty);
    int status = connection.getResponseCode();
    Optional<byte[]> body = HttpBodies.read(connection, MAX_BODY);
    if (body.isEmpty()) {
      throw new IOException("the answer for " + path + " has more than " + MAX_BODY + " bytes");
    }
    return new ImdsResponse(status, body.get());
  }

  /** Whether the request was throttled or the service itself failed. */
  boolean isTransient() {
    return status == 429 || status >= 500;
  }

  String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  /** The URI constructor escapes characters that a tag's name can contain but a path cannot. */
  private static URI address(URI endpoint, String path) {
    try {
      return endpoint.resolve(
          new URI(null, null, endpoint.getPath() + "/latest/" + path, null).toASCIIString());
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("'" + path + "' is no path", e);
    }
  }

  /** At least 1, because 0 would mean no timeout. */
  private static int millis(Duration duration) {
    return (int) Math.max(1, duration.toMillis());
  }
}
