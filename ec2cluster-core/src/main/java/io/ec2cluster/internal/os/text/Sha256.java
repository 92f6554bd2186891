package io.ec2cluster.internal.os.text;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/** The SHA-256 of a text in UTF-8, in hexadecimal digits. Stored names depend on this form. */
public final class Sha256 {
  private Sha256() {}

  public static String of(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
  }

  public static String prefix(String text, int digits) {
    return of(text).substring(0, digits);
  }
}
