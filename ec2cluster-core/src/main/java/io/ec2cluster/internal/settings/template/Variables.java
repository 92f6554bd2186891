package io.ec2cluster.internal.settings.template;

import com.google.common.collect.ImmutableSortedSet;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Template;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.NameSuggestion;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables of one template. */
record Variables(Template template, Map<String, String> values) {
  private static final Pattern PERCENT = Pattern.compile("%\\(([^()]*)\\)s");

  /** A variable's value. If it is unknown, the exception lists the known ones. */
  String get(String name, String place) {
    return Optional.ofNullable(values.get(name)).orElseThrow(() -> unknown(name, place));
  }

  /**
   * Refuses known variables in the form {@code %(name)s}, which Mustache would leave in the text.
   */
  void requireMustache() {
    if (!template.text().contains("%(")) {
      return;
    }
    Matcher other = PERCENT.matcher(template.text());
    while (other.find()) {
      String name = other.group(1);
      if (values.containsKey(name)) {
        throw new UsageException(
            "%s: found the variable %s, expected {{%s}}, or template-syntax: percent"
                .formatted(template.origin(), other.group(), name));
      }
    }
  }

  /** The exception for a malformed template. */
  UsageException malformed(String place, String found, String expected) {
    return new UsageException(where(place) + "found " + found + ", expected " + expected);
  }

  private UsageException unknown(String name, String place) {
    String known =
        values.isEmpty()
            ? "there are none"
            : "known are " + String.join(", ", ImmutableSortedSet.copyOf(values.keySet()));
    String suggestion =
        NameSuggestion.find(name, values.keySet())
            .map(nearest -> "; did you mean '" + nearest + "'?")
            .orElse("");
    return new UsageException(
        where(place) + "no variable " + SafeText.of(name) + ": " + known + suggestion);
  }

  private String where(String place) {
    return "template at " + template.origin() + ", " + place + ": ";
  }
}
