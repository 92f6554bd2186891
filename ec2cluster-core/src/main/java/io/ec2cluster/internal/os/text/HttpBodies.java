package io.ec2cluster.internal.os.text;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.Optional;

/** Reads HTTP responses without letting the server decide how much memory that takes. */
public final class HttpBodies {
  private HttpBodies() {}

  /** The body, also that of an error; empty if it has more bytes than the limit. */
  public static Optional<byte[]> read(HttpURLConnection connection, int limit) throws IOException {
    try (InputStream body =
        connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      byte[] bytes = body == null ? new byte[0] : body.readNBytes(limit + 1);
      return bytes.length > limit ? Optional.empty() : Optional.of(bytes);
    }
  }
}
