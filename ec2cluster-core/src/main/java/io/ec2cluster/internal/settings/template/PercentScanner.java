package io.ec2cluster.internal.settings.template;

import com.google.common.base.CharMatcher;
import io.ec2cluster.internal.os.text.SafeText;
import java.util.OptionalInt;
import java.util.function.BiFunction;

/**
 * Parses one specifier: {@code %(name)}, flags, width, precision, length modifier, conversion.
 *
 * @param <E> the exception for a malformed specifier
 */
public final class PercentScanner<E extends Exception> {
  private static final String FORM = "%(name)s for a variable, or %% for a percent sign";
  private static final String SUPPORTED = "sdiuc";
  private static final CharMatcher FLAGS = CharMatcher.anyOf("-+ #0");
  private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');
  private static final CharMatcher LENGTH_MODIFIERS = CharMatcher.anyOf("hlL");
  private static final int MOST_DIGITS = 4;

  private final String text;
  private final int start;
  private final BiFunction<String, String, E> malformed;
  private int position;

  /**
   * Creates a scanner for the specifier at a percent sign.
   *
   * @param malformed creates the exception from what was found and what was expected
   */
  public PercentScanner(String text, int percent, BiFunction<String, String, E> malformed) {
    this.text = text;
    this.start = percent;
    this.malformed = malformed;
    this.position = percent + 1;
  }

  /** The position after the specifier. */
  public int position() {
    return position;
  }

  /** Parses the specifier. Its name is empty if it has none. */
  public PercentSpecifier scan() throws E {
    String name = name();
    String flags = whileIn(FLAGS);
    int width = number().orElse(0);
    OptionalInt precision = OptionalInt.empty();
    if (startsWith(CharMatcher.is('.'))) {
      position++;
      precision = OptionalInt.of(number().orElse(0));
    }
    if (startsWith(LENGTH_MODIFIERS)) {
      position++;
    }
    return new PercentSpecifier(name, flags, width, precision, conversion());
  }

  /** Refuses a specifier without a name. Call it before {@link #scan}. */
  public void requireName() throws E {
    if (position == text.length()) {
      throw malformed.apply("a single % at the end", FORM);
    }
    if (!startsWith(CharMatcher.is('('))) {
      throw malformed.apply(seen() + " without a name", FORM);
    }
  }

  /**
   * Parses the name. It may contain pairs of parentheses, so it ends where the first one is closed.
   */
  private String name() throws E {
    if (!startsWith(CharMatcher.is('('))) {
      return "";
    }
    int depth = 0;
    int open = position;
    for (; position < text.length(); position++) {
      char next = text.charAt(position);
      depth += next == '(' ? 1 : next == ')' ? -1 : 0;
      if (depth == 0) {
        return text.substring(open + 1, position++);
      }
    }
    throw malformed.apply("%( without the closing )", FORM);
  }

  private char conversion() throws E {
    if (position == text.length()) {
      throw malformed.apply(seen() + ", which ends too early", "the conversion s behind it");
    }
    char conversion = text.charAt(position++);
    if (SUPPORTED.indexOf(conversion) < 0) {
      throw malformed.apply(
          seen(), "the conversion s instead of its last character, or %% for a percent sign");
    }
    return conversion;
  }

  private OptionalInt number() throws E {
    String digits = whileIn(DIGITS);
    if (digits.length() > MOST_DIGITS) {
      throw malformed.apply(seen(), "a width and precision of at most " + MOST_DIGITS + " digits");
    }
    return digits.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(digits));
  }

  private String whileIn(CharMatcher matcher) {
    int from = position;
    while (startsWith(matcher)) {
      position++;
    }
    return text.substring(from, position);
  }

  private boolean startsWith(CharMatcher matcher) {
    return position < text.length() && matcher.matches(text.charAt(position));
  }

  /**
   * The part of the specifier that was read, for messages. The rest of the text is not included,
   * because it may be secret.
   */
  public String seen() {
    int end = Math.min(text.length(), Math.max(position, start + 2));
    return SafeText.of(text.substring(start, end));
  }
}
