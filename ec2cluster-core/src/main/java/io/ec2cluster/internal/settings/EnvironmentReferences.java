package io.ec2cluster.internal.settings;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces references to environment variables: <code>${NAME}</code> stands for the variable,
 * <code>$${</code> for a literal <code>${</code>.
 */
final class EnvironmentReferences {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$\\{|\\$\\{([^}]*)(\\}?)");
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

  private final Map<String, String> environment;

  EnvironmentReferences(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Whether a text contains references. */
  static boolean in(String text) {
    return text.contains("${");
  }

  /** The variable's name, if the whole text is a single reference. */
  static Optional<String> only(String text) {
    Matcher matcher = REFERENCE.matcher(text);
    return matcher.matches() && isReference(matcher)
        ? Optional.of(matcher.group(1))
        : Optional.empty();
  }

  Optional<String> find(String name) {
    return Optional.ofNullable(environment.get(name));
  }

  /**
   * The text with its references replaced. If that fails, {@code wrong} receives what was expected
   * and the result is empty.
   */
  Optional<String> expand(String text, Consumer<String> wrong) {
    Matcher matcher = REFERENCE.matcher(text);
    StringBuilder expanded = new StringBuilder();
    while (matcher.find()) {
      Optional<String> value = value(matcher, wrong);
      if (value.isEmpty()) {
        return Optional.empty();
      }
      matcher.appendReplacement(expanded, Matcher.quoteReplacement(value.get()));
    }
    return Optional.of(matcher.appendTail(expanded).toString());
  }

  private Optional<String> value(Matcher matcher, Consumer<String> wrong) {
    if (matcher.group(1) == null) {
      return Optional.of("${");
    }
    if (!isReference(matcher)) {
      wrong.accept("${NAME} for an environment variable, or $${ for a literal ${");
      return Optional.empty();
    }
    Optional<String> value = find(matcher.group(1));
    if (value.isEmpty()) {
      wrong.accept("the environment variable " + matcher.group(1) + " to be set");
    }
    return value;
  }

  private static boolean isReference(Matcher matcher) {
    return matcher.group(1) != null
        && NAME.matcher(matcher.group(1)).matches()
        && !matcher.group(2).isEmpty();
  }
}
