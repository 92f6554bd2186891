package io.ec2cluster.config;

import io.ec2cluster.internal.settings.NameSuggestion;
import java.util.Collection;
import java.util.Optional;

/**
 * One problem in the configuration or with an option.
 *
 * @param origin where the value comes from: {@code file:line}, an option, or an environment
 *     variable
 * @param key the path of the key, its parts joined by dots; empty for the file as a whole
 * @param found what was found, in words and without secrets; empty if {@code expected} says
 *     everything
 * @param expected what was expected, and what to do
 * @param suggestion the known name that was probably meant
 */
public record ConfigurationProblem(
    String origin,
    String key,
    Optional<String> found,
    String expected,
    Optional<String> suggestion) {
  /** What is found where a section belongs to an engine that is not installed. */
  public static final String UNKNOWN_SECTION = "a section of no engine that is here";

  /** A problem without a suggestion. */
  public static ConfigurationProblem of(String origin, String key, String found, String expected) {
    return new ConfigurationProblem(origin, key, Optional.of(found), expected, Optional.empty());
  }

  /** A problem that is described by one sentence. */
  public static ConfigurationProblem of(String origin, String key, String message) {
    return new ConfigurationProblem(origin, key, Optional.empty(), message, Optional.empty());
  }

  /** A copy that suggests a name. */
  public ConfigurationProblem suggesting(Optional<String> name) {
    return new ConfigurationProblem(origin, key, found, expected, name);
  }

  /** A copy that suggests the known name closest to a mistyped one, if any is close enough. */
  public ConfigurationProblem suggesting(String typed, Collection<String> known) {
    return suggesting(NameSuggestion.find(typed, known));
  }

  /** The problem in one line. */
  @Override
  public String toString() {
    boolean named = key.isEmpty() || origin.equals("--" + key);
    return origin
        + ": "
        + (named ? "" : key + ": ")
        + found.map(text -> "found " + text + ", expected ").orElse("")
        + expected
        + suggestion.map(name -> "; did you mean '" + name + "'?").orElse("");
  }
}
