package io.ec2cluster.internal.settings.template;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Template;
import io.ec2cluster.internal.os.text.SafeText;

/**
 * Fills templates with {@code %(name)s} variables like Python's {@code %} formatting with a mapping
 * (Library Reference, "printf-style String Formatting"). Values are text, so the conversions are
 * {@code s}, {@code c} for a single character, and {@code d} for whole numbers. A conversion
 * without a name is refused, because Python would fill it with the whole mapping and so reveal
 * every variable.
 */
final class PercentTemplate {
  private final String text;
  private final Variables variables;
  private int counted;
  private int line = 1;
  private int column = 1;

  PercentTemplate(Template template, Variables variables) {
    this.text = template.text();
    this.variables = variables;
  }

  String render() {
    StringBuilder filled = new StringBuilder();
    int position = 0;
    for (int percent = text.indexOf('%'); percent >= 0; percent = text.indexOf('%', position)) {
      filled.append(text, position, percent);
      if (text.startsWith("%%", percent)) {
        filled.append('%');
        position = percent + 2;
      } else {
        String place = place(percent);
        PercentScanner<UsageException> scanner =
            new PercentScanner<>(
                text, percent, (found, expected) -> variables.malformed(place, found, expected));
        scanner.requireName();
        PercentSpecifier specifier = scanner.scan();
        filled.append(
            specifier
                .format(variables.get(specifier.name(), place))
                .orElseThrow(() -> unfit(specifier, place)));
        position = scanner.position();
      }
    }
    return filled.append(text, position, text.length()).toString();
  }

  /** The error for a value that does not suit the conversion. It does not show the value. */
  private UsageException unfit(PercentSpecifier specifier, String place) {
    String expected = specifier.conversion() == 'c' ? "a single character" : "a whole number";
    return variables.malformed(
        place,
        "a value of " + SafeText.of(specifier.name()) + " that is not " + expected,
        "%(name)s for text");
  }

  /**
   * The line and column of a position. Positions must be requested in ascending order, so that the
   * text is counted only once.
   */
  private String place(int index) {
    for (; counted < index; counted++) {
      if (text.charAt(counted) == '\n') {
        line++;
        column = 1;
      } else if (!Character.isLowSurrogate(text.charAt(counted))) {
        column++;
      }
    }
    return "line " + line + ", column " + column;
  }
}
