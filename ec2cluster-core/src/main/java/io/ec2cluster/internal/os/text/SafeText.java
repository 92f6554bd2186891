package io.ec2cluster.internal.os.text;

/** Makes text from outside safe to display: no control characters, and limited in length. */
public final class SafeText {
  private static final int LONGEST = 60;

  private SafeText() {}

  /** The text in single quotes, shortened if it is long. */
  public static String of(String text) {
    return "'" + plain(text, LONGEST) + "'";
  }

  /** The text without quotes, at full length. */
  public static String printable(String text) {
    return plain(text, Integer.MAX_VALUE);
  }

  /** The text without quotes, shortened to a maximum length. */
  public static String plain(String text, int longest) {
    StringBuilder safe = new StringBuilder();
    text.codePoints().limit(longest).forEach(point -> append(safe, point));
    return text.codePointCount(0, text.length()) > longest ? safe + "…" : safe.toString();
  }

  private static void append(StringBuilder safe, int point) {
    switch (point) {
      case '\n' -> safe.append("\\n");
      case '\t' -> safe.append("\\t");
      default -> {
        // Format and separator characters can reorder or break the output of a terminal.
        boolean hidden =
            Character.isISOControl(point)
                || Character.getType(point) == Character.FORMAT
                || Character.getType(point) == Character.LINE_SEPARATOR
                || Character.getType(point) == Character.PARAGRAPH_SEPARATOR
                || Character.getType(point) == Character.SURROGATE;
        if (hidden) {
          safe.append(String.format("\\u%04x", point));
        } else {
          safe.appendCodePoint(point);
        }
      }
    }
  }
}
