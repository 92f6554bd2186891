package io.ec2cluster.internal.cloud.dns;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates the value of a TXT record. It consists of strings in quotation marks with at most 255
 * octets each. Inside, {@code \"}, {@code \\} and octal escapes {@code \ooo} are allowed (Route 53
 * developer guide, TXT record type).
 */
final class TxtValues {
  private static final int MAX_OCTETS = 255;
  private static final int MAX_VALUE = 4000;
  private static final String UNQUOTED =
      "InvalidCharacterString (Value should be enclosed in quotation marks)";

  /** All characters but printable ASCII must be escaped. */
  private static final String STRING = "\"((?:[ -~&&[^\"\\\\]]|\\\\.)*+)\"";

  private static final Pattern NEXT_STRING = Pattern.compile("\\G *+" + STRING, Pattern.DOTALL);
  private static final Pattern STRINGS =
      Pattern.compile(STRING + "(?: ++" + STRING + ")*+", Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[0-3][0-7]{2}|.)", Pattern.DOTALL);

  private TxtValues() {}

  static Optional<String> violation(String value) {
    if (value.length() > MAX_VALUE) {
      return Optional.of("TXTRDATATooLong (Value is longer than " + MAX_VALUE + " characters)");
    }
    if (!STRINGS.matcher(value).matches()) {
      return Optional.of(UNQUOTED);
    }
    boolean tooLong =
        NEXT_STRING
            .matcher(value)
            .results()
            .anyMatch(
                string -> ESCAPE.matcher(string.group(1)).replaceAll("x").length() > MAX_OCTETS);
    return tooLong ? Optional.of("CharacterStringTooLong (Value is too long)") : Optional.empty();
  }
}
