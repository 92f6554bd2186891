package io.ec2cluster.internal.cloud.metadata.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * Unpacks user data that is packed with base64, gzip or both.
 *
 * @param content the unpacked content; empty if there is a fault
 * @param prefix how it was packed, for notes: "base64 of gzip of ", or an empty text
 * @param fault what is wrong with the packing
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, so the array is no problem.
record UserDataWrapping(byte[] content, String prefix, Optional<String> fault) {
  /**
   * Limited, because the 16 KiB of user data that EC2 accepts could unpack to a thousand times as
   * much.
   */
  static final int MAX_UNPACKED = 1 << 20;

  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\r\\n]*");

  static UserDataWrapping of(byte[] bytes) {
    Optional<byte[]> decoded = base64(bytes);
    byte[] inner = decoded.orElse(bytes);
    String prefix = decoded.isPresent() ? "base64 of " : "";
    if (!isGzip(inner)) {
      return new UserDataWrapping(inner, prefix, Optional.empty());
    }
    try (GZIPInputStream gzip = new GZIPInputStream(new ByteArrayInputStream(inner))) {
      byte[] unpacked = gzip.readNBytes(MAX_UNPACKED + 1);
      return unpacked.length > MAX_UNPACKED
          ? faulty(prefix + "gzip of more than 1 MiB")
          : new UserDataWrapping(unpacked, prefix + "gzip of ", Optional.empty());
    } catch (IOException e) {
      return faulty(prefix + "gzip that is damaged");
    }
  }

  private static UserDataWrapping faulty(String fault) {
    return new UserDataWrapping(new byte[0], "", Optional.of(fault));
  }

  private static boolean isGzip(byte[] bytes) {
    return bytes.length > 2 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b;
  }

  /**
   * The decoded content of base64, with or without line breaks; empty if the text is anything else.
   */
  private static Optional<byte[]> base64(byte[] bytes) {
    if (!BASE64.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).matches()) {
      return Optional.empty();
    }
    try {
      byte[] decoded = Base64.getMimeDecoder().decode(bytes);
      // A word such as "test" is also valid base64, so the decoded content must be of a known kind.
      boolean known =
          isGzip(decoded)
              || UserDataKind.beginsLikeObject(decoded)
              || UserDataKind.of(decoded).compareTo(UserDataKind.EMPTY) < 0;
      return known ? Optional.of(decoded) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
