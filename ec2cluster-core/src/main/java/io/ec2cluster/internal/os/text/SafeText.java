package io.ec2cluster.internal.os.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes text from outside safe to display: no control characters, and limited in length. */
public final class SafeText {
  private static final int LONGEST = 60;
  private static final Pattern CELL = Pattern.compile("[^\\n\\t]+");

  private SafeText() {}

  /** The text in single quotes, shortened if it is long. */
  public static String of(String text) {
    return "'" + plain(text, LONGEST) + "'";
  }

  /** The text without quotes, at full length. */
  public static String printable(String text) {
    return plain(text, Integer.MAX_VALUE);
  }

  /** The same for a message of several lines, which keeps its line breaks and tabs. */
  public static String lines(String text) {
    return CELL.matcher(text).replaceAll(cell -> Matcher.quoteReplacement(printable(cell.group())));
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
