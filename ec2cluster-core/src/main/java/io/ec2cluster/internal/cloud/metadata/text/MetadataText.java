package io.ec2cluster.internal.cloud.metadata.text;

import io.ec2cluster.UsageException;

/**
 * Validates the names and values of metadata. Each must be one line of text, because they are used
 * in configuration files, DNS records and environment variables.
 */
public final class MetadataText {
  private MetadataText() {}

  /**
   * Returns the value if it is valid.
   *
   * @param source where it comes from, for the error message
   * @throws UsageException if it contains a control character; the message names the key but not
   *     the value
   */
  public static String value(String source, String key, String value) {
    if (hasControl(value)) {
      throw new UsageException(
          ("the value of '%s' in %s holds a line break or another control character: expected "
                  + "one line of text. Remove it there (the value is not shown, it may be secret)")
              .formatted(key, source));
    }
    return value;
  }

  /**
   * Returns the key if it is valid.
   *
   * @throws UsageException if it is blank or contains a control character
   */
  public static String key(String source, String key) {
    if (key.isBlank() || hasControl(key)) {
      throw new UsageException(
          "a name in "
              + source
              + " is blank or holds a control character: expected names such as 'cluster'");
    }
    return key;
  }

  /** U+2028 and U+2029 also break lines, but isISOControl does not include them. */
  static boolean hasControl(String text) {
    return text.chars().anyMatch(c -> Character.isISOControl(c) || c == 0x2028 || c == 0x2029);
  }
}
