package io.ec2cluster.internal.cloud.local;

import com.google.common.base.Strings;

/**
 * Converts escaped bytes inside quotation marks. They have three <em>octal</em> digits in the
 * values of record sets (Route 53 developer guide, TXT record type) and three <em>decimal</em>
 * digits in a master file (RFC 1035, section 5.1). The conversion is exactly reversible.
 */
final class OctetEscapes {
  private static final int DIGITS = 3;
  private static final int MAX_OCTET = 255;

  private OctetEscapes() {}

  /**
   * Converts a record set's value to the form of a master file.
   *
   * @throws IllegalArgumentException if a backslash precedes a digit but is not an octal escape,
   *     which a name server could not load
   */
  static String toMasterFile(String value) {
    return translate(value, 8, 10);
  }

  /**
   * Converts a value of a master file to the form of a record set.
   *
   * @throws IllegalArgumentException if a backslash precedes a digit but is not a decimal escape
   */
  static String fromMasterFile(String value) {
    return translate(value, 10, 8);
  }

  private static String translate(String value, int from, int to) {
    if (value.indexOf('\\') < 0) {
      return value;
    }
    StringBuilder translated = new StringBuilder(value.length());
    int position = 0;
    while (position < value.length()) {
      char c = value.charAt(position);
      if (c != '\\' || position + 1 == value.length()) {
        translated.append(c);
        position++;
      } else if (isDigit(value.charAt(position + 1))) {
        String digits = Integer.toString(octet(value, position + 1, from), to);
        translated.append('\\').append(Strings.padStart(digits, DIGITS, '0'));
        position += 1 + DIGITS;
      } else {
        translated.append(c).append(value.charAt(position + 1));
        position += 2;
      }
    }
    return translated.toString();
  }

  private static int octet(String value, int start, int radix) {
    int octet = 0;
    for (int i = start; i < start + DIGITS; i++) {
      int digit = i < value.length() && isDigit(value.charAt(i)) ? value.charAt(i) - '0' : radix;
      if (digit >= radix) {
        throw new IllegalArgumentException(noEscape(value, start, radix));
      }
      octet = octet * radix + digit;
    }
    if (octet > MAX_OCTET) {
      throw new IllegalArgumentException(noEscape(value, start, radix));
    }
    return octet;
  }

  private static String noEscape(String value, int start, int radix) {
    return "'"
        + value.substring(start - 1, Math.min(value.length(), start + DIGITS))
        + "' is no escape: expected a backslash and three "
        + (radix == 8 ? "octal digits, 000 to 377" : "decimal digits, 000 to 255");
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
