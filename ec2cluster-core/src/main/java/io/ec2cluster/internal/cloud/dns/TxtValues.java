package io.ec2cluster.internal.cloud.dns;

import java.util.Optional;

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

  private final String value;
  private int position;

  private TxtValues(String value) {
    this.value = value;
  }

  static Optional<String> violation(String value) {
    if (value.length() > MAX_VALUE) {
      return Optional.of("TXTRDATATooLong (Value is longer than " + MAX_VALUE + " characters)");
    }
    return new TxtValues(value).violation();
  }

  private Optional<String> violation() {
    do {
      int octets = skipString();
      if (octets < 0) {
        return Optional.of(UNQUOTED);
      }
      if (octets > MAX_OCTETS) {
        return Optional.of("CharacterStringTooLong (Value is too long)");
      }
    } while (skipSpaces());
    return position == value.length() ? Optional.empty() : Optional.of(UNQUOTED);
  }

  /**
   * The number of octets in the string at the current position, or -1 if there is no valid string.
   */
  private int skipString() {
    if (!startsWith('"')) {
      return -1;
    }
    position++;
    for (int octets = 0; position < value.length(); octets++) {
      char c = value.charAt(position);
      if (c == '"') {
        position++;
        return octets;
      }
      // All other characters must be escaped.
      if (c < ' ' || c > '~') {
        return -1;
      }
      position += c == '\\' ? escapeLength() : 1;
    }
    return -1;
  }

  private int escapeLength() {
    boolean octal =
        value
            .substring(position + 1, Math.min(position + 4, value.length()))
            .matches("[0-3][0-7]{2}");
    return octal ? 4 : 2;
  }

  /** Skips spaces. Returns whether there were any, in which case another string must follow. */
  private boolean skipSpaces() {
    int before = position;
    while (startsWith(' ')) {
      position++;
    }
    return position > before;
  }

  private boolean startsWith(char c) {
    return position < value.length() && value.charAt(position) == c;
  }
}
