package io.ec2cluster.cli.predecessor;

import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.python.PythonLiteral;
import io.ec2cluster.python.PythonLiteral.None;
import io.ec2cluster.python.PythonLiteral.Text;
import io.ec2cluster.python.PythonLiteral.Whole;
import io.ec2cluster.python.PythonSettings;
import io.ec2cluster.python.PythonSettings.Assignment;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The predecessor's settings by name. {@code None} and the empty string count as not set. Values of
 * the wrong type are collected as problems. For use by one thread.
 */
final class OldSettings {
  /**
   * A percent sign, or a variable such as {@code %(name)s} with the flags, widths and conversions
   * that this program's templates support too.
   */
  private static final Pattern VARIABLE_OR_SIGN =
      Pattern.compile("%%|%\\([^()]++\\)[-+ #0]*+[0-9]{0,4}+(?:\\.[0-9]{0,4}+)?+[hlL]?+[sdiuc]");

  /**
   * The largest number of seconds: Route 53 stores a TTL in 31 bits, and a connection timeout has
   * the same limit.
   */
  private static final BigInteger MOST_SECONDS = BigInteger.valueOf(Integer.MAX_VALUE);

  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,10}");

  private final Map<String, Assignment> byName = new LinkedHashMap<>();
  private final List<ConfigurationProblem> problems = new ArrayList<>();

  OldSettings(PythonSettings settings) {
    settings.assignments().forEach(assignment -> byName.put(assignment.name(), assignment));
  }

  /** Whether a setting has a value. */
  boolean isSet(String name) {
    return find(name).isPresent();
  }

  /** Where a setting was found; empty if it was not. */
  String origin(String name) {
    return Optional.ofNullable(byName.get(name)).map(Assignment::origin).orElse("");
  }

  /**
   * A text. Control characters are refused, because no name or path in the settings contains any.
   */
  Optional<String> text(String name) {
    Optional<Assignment> assignment = find(name);
    if (assignment.isEmpty()) {
      return Optional.empty();
    }
    if (!(assignment.get().value() instanceof Text text)) {
      return refuse(assignment.get(), assignment.get().value().kind(), "a string");
    }
    if (text.value().chars().anyMatch(Character::isISOControl)) {
      return refuse(assignment.get(), "a control character in the string", "text on one line");
    }
    return Optional.of(text.value());
  }

  /** A text that may contain variables. */
  Optional<String> template(String name) {
    Optional<String> text = text(name);
    boolean malformed = VARIABLE_OR_SIGN.matcher(text.orElse("")).replaceAll("").contains("%");
    return malformed
        ? find(name)
            .flatMap(
                assignment ->
                    refuse(
                        assignment,
                        "a percent sign that begins no variable",
                        "%(name)s for a variable, or %% for a percent sign"))
        : text;
  }

  /** A number of whole seconds, which may be written as a string. */
  Optional<String> seconds(String name, int least) {
    Optional<Assignment> assignment = find(name);
    if (assignment.isEmpty()) {
      return Optional.empty();
    }
    PythonLiteral value = assignment.get().value();
    Optional<BigInteger> number = wholeNumber(value);
    if (number.isEmpty()
        || number.get().compareTo(BigInteger.valueOf(least)) < 0
        || number.get().compareTo(MOST_SECONDS) > 0) {
      String found = number.map(BigInteger::toString).orElseGet(value::kind);
      return refuse(
          assignment.get(), found, "whole seconds, from " + least + " to " + MOST_SECONDS);
    }
    return Optional.of(number.get() + "s");
  }

  /** Throws if any value was refused. */
  void throwIfAnyProblem() {
    if (!problems.isEmpty()) {
      throw new ConfigurationException("the settings", problems);
    }
  }

  private static Optional<BigInteger> wholeNumber(PythonLiteral value) {
    if (value instanceof Whole whole) {
      return Optional.of(whole.value());
    }
    return value instanceof Text text && DIGITS.matcher(text.value()).matches()
        ? Optional.of(new BigInteger(text.value()))
        : Optional.empty();
  }

  private Optional<Assignment> find(String name) {
    return Optional.ofNullable(byName.get(name))
        .filter(
            assignment ->
                !(assignment.value() instanceof None || assignment.value().equals(new Text(""))));
  }

  private <T> Optional<T> refuse(Assignment assignment, String found, String expected) {
    problems.add(ConfigurationProblem.of(assignment.origin(), assignment.name(), found, expected));
    return Optional.empty();
  }
}
