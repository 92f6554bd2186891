package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.dns.DnsName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts names to the form that Route 53 uses: lower case, with a trailing dot, and every
 * character except letters, digits and {@code - _ .} as an octal escape, such as {@code \052} for
 * {@code *} (developer guide, DNS domain name format).
 */
final class Route53Names {
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

  private Route53Names() {}

  /** The name; empty if it contains characters that ec2cluster never uses in names. */
  static Optional<DnsName> decoded(String written) {
    try {
      return Optional.of(DnsName.of(unescaped(written)));
    } catch (IllegalArgumentException notOurs) {
      return Optional.empty();
    }
  }

  /**
   * Whether a name in Route 53's form equals {@code top} or lies below it, whatever characters it
   * contains.
   */
  static boolean isAtOrBelow(String written, DnsName top) {
    String text = unescaped(written);
    return text.equals(top.absolute()) || text.endsWith("." + top.absolute());
  }

  private static String unescaped(String written) {
    return OCTAL
        .matcher(written)
        .replaceAll(escape -> Matcher.quoteReplacement(character(escape.group(), escape.group(1))));
  }

  /**
   * A dot or backslash inside a label stays escaped, so that the name is not mistaken for one of
   * ours.
   */
  private static String character(String escape, String octal) {
    char c = (char) Integer.parseInt(octal, 8);
    return c == '.' || c == '\\' ? escape : String.valueOf(c);
  }
}
