package io.ec2cluster.python;

import io.ec2cluster.internal.config.text.SafeText;
import io.ec2cluster.internal.template.PercentScanner;
import io.ec2cluster.internal.template.PercentSpecifier;
import io.ec2cluster.python.PythonLiteral.Dict;
import io.ec2cluster.python.PythonLiteral.Sequence;
import io.ec2cluster.python.PythonLiteral.Text;
import io.ec2cluster.python.PythonLiteral.Truth;
import io.ec2cluster.python.PythonLiteral.Whole;
import java.util.List;
import java.util.Optional;

/**
 * Evaluates {@code 'text' % value} with a single value, a tuple or a dict (Python Library
 * Reference, "printf-style String Formatting"). Supported are {@code s}, {@code c} for a single
 * character, and {@code d}, {@code i} and {@code u} for whole numbers.
 */
final class PercentFormat {
  private final String format;
  private final SourcePosition position;
  private final Optional<Dict> named;
  private final List<PythonLiteral> unnamed;
  private final StringBuilder filled = new StringBuilder();
  private int index;
  private int used;

  private PercentFormat(String format, PythonLiteral value, SourcePosition position) {
    this.format = format;
    this.position = position;
    this.named = value instanceof Dict dict ? Optional.of(dict) : Optional.empty();
    this.unnamed =
        value instanceof Sequence sequence && sequence.tuple()
            ? sequence.elements()
            : named.isPresent() ? List.of() : List.of(value);
  }

  /**
   * The text with its specifiers filled in.
   *
   * @param position the position of the operator, for error messages
   */
  static String fill(String format, PythonLiteral value, SourcePosition position)
      throws SyntaxFault {
    return new PercentFormat(format, value, position).fill();
  }

  private String fill() throws SyntaxFault {
    while (index < format.length()) {
      char next = format.charAt(index++);
      if (next != '%') {
        filled.append(next);
      } else if (index < format.length() && format.charAt(index) == '%') {
        filled.append('%');
        index++;
      } else {
        filled.append(specified());
      }
      if (filled.length() > TextBudget.LARGEST) {
        throw TextBudget.tooLong(position);
      }
    }
    if (used < unnamed.size()) {
      throw fault(unnamed.size() + " values", "as many as the string has %s, " + used);
    }
    return filled.toString();
  }

  private String specified() throws SyntaxFault {
    boolean byName = format.startsWith("(", index);
    PercentScanner<SyntaxFault> scanner = new PercentScanner<>(format, index - 1, this::fault);
    if (named.isPresent()) {
      scanner.requireName();
    }
    PercentSpecifier specifier = scanner.scan();
    index = scanner.position();
    PythonLiteral value = byName ? byName(specifier.name()) : byPlace();
    return text(value, specifier.conversion())
        .flatMap(specifier::format)
        .orElseThrow(
            () ->
                fault(
                    value.kind() + " for " + scanner.seen(),
                    "a string or a whole number, written as one"));
  }

  private PythonLiteral byName(String name) throws SyntaxFault {
    if (named.isEmpty()) {
      throw fault("the name " + SafeText.of(name) + " to fill", "a dict of literals behind '%'");
    }
    Optional<PythonLiteral> value = Optional.ofNullable(named.get().entries().get(new Text(name)));
    return value.orElseThrow(
        () ->
            fault(
                "no value for " + SafeText.of(name),
                "one in the dict; for a variable of ec2cluster write %%(" + name + ")s"));
  }

  private PythonLiteral byPlace() throws SyntaxFault {
    if (used == unnamed.size()) {
      throw fault("more places in the string than values", "a value for each %s");
    }
    return unnamed.get(used++);
  }

  /** The text of a value for a conversion; empty if the conversion does not support the value. */
  private static Optional<String> text(PythonLiteral value, char conversion) {
    if (value instanceof Text text) {
      return conversion == 's' || conversion == 'c' ? Optional.of(text.value()) : Optional.empty();
    }
    if (conversion == 's' && value instanceof PythonLiteral.None) {
      return Optional.of("None");
    }
    if (conversion != 'c' && value instanceof Whole whole) {
      return Optional.of(whole.value().toString());
    }
    if (conversion != 'c' && value instanceof Truth truth) {
      return Optional.of(
          conversion == 's' ? (truth.value() ? "True" : "False") : (truth.value() ? "1" : "0"));
    }
    return Optional.empty();
  }

  private SyntaxFault fault(String found, String expected) {
    return new SyntaxFault(position, found, expected);
  }
}
