package io.ec2cluster.cli.internal.predecessor;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.internal.os.file.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The predecessor's settings file, read as data. Each line is a comment or {@code NAME = VALUE},
 * where the value is a string, a whole number or {@code None}. The predecessor's own file also has
 * {@code '%s/recovery.conf' % PG_DIR}, so a string may insert one earlier setting.
 *
 * @param assignments by name; the last one if there are several
 */
public record PythonSettings(String file, ImmutableMap<String, Assignment> assignments) {
  private static final int LARGEST = 1 << 20;
  private static final int LONGEST_LINE = 2000;
  private static final int MOST_PROBLEMS = 100;

  private static final String COMMENT = "\\s*+(?:#.*+)?+";
  private static final Pattern BLANK = Pattern.compile(COMMENT);
  private static final Pattern NAME = Pattern.compile("(\\w++)\\s*+=\\s*+");
  private static final Pattern VALUE =
      Pattern.compile(
          "(?:None|(?<number>0|-?+[1-9][0-9]*+)"
              + "|u?+(?<string>'(?:[^'\\\\]|\\\\['\"\\\\])*+'|\"(?:[^\"\\\\]|\\\\['\"\\\\])*+\")"
              + "(?:\\s*+%\\s*+(?<inserted>\\w++))?+)"
              + COMMENT);
  private static final Pattern ONE_PLACE = Pattern.compile("((?:[^%]|%%)*+)%s((?:[^%]|%%)*+)");

  /**
   * One setting.
   *
   * @param value as text; empty for {@code None}
   * @param origin {@code FILE:LINE}
   */
  record Assignment(String name, String value, String origin) {}

  /**
   * Reads a text file of at most 1 MiB.
   *
   * @throws ConfigurationException with the lines that cannot be read
   */
  public static PythonSettings read(Path file) {
    try {
      return parse(file.toString(), TextFile.read(file, LARGEST));
    } catch (IOException unreadable) {
      String expected = "one that can be read: " + TextFile.reason(unreadable);
      throw refusal(List.of(ConfigurationProblem.of("FILE", "", "the file " + file, expected)));
    }
  }

  static PythonSettings parse(String file, String text) {
    Map<String, Assignment> found = new LinkedHashMap<>();
    List<ConfigurationProblem> problems = new ArrayList<>();
    List<String> lines = text.lines().toList();
    for (int index = 0; index < lines.size() && problems.size() < MOST_PROBLEMS; index++) {
      String line = lines.get(index);
      String origin = file + ":" + (index + 1);
      Matcher start = NAME.matcher(line);
      String name = line.length() <= LONGEST_LINE && start.lookingAt() ? start.group(1) : "";
      Optional<String> value =
          name.isEmpty() ? Optional.empty() : value(line.substring(start.end()), found);
      if (value.isPresent()) {
        found.put(name, new Assignment(name, value.get(), origin));
      } else if (!BLANK.matcher(line).matches()) {
        // The line is not shown, because it may hold a secret.
        problems.add(
            ConfigurationProblem.of(
                origin,
                name,
                "Python that is not executed here",
                "NAME = 'text' or a whole number, on one line: write the value out, or delete the line"));
      }
    }
    if (!problems.isEmpty()) {
      throw refusal(problems);
    }
    return new PythonSettings(file, ImmutableMap.copyOf(found));
  }

  private static Optional<String> value(String source, Map<String, Assignment> earlier) {
    Matcher value = VALUE.matcher(source);
    if (!value.matches()) {
      return Optional.empty();
    }
    String quoted = value.group("string");
    if (quoted == null) {
      return Optional.ofNullable(value.group("number")).or(() -> Optional.of(""));
    }
    String text = quoted.substring(1, quoted.length() - 1).replaceAll("\\\\(.)", "$1");
    return value.group("inserted") == null
        ? Optional.of(text)
        : Optional.ofNullable(earlier.get(value.group("inserted")))
            .flatMap(inserted -> insert(text, inserted.value()));
  }

  private static Optional<String> insert(String format, String value) {
    Matcher parts = ONE_PLACE.matcher(format);
    return parts.matches() && format.length() + value.length() <= LONGEST_LINE
        ? Optional.of(parts.group(1).replace("%%", "%") + value + parts.group(2).replace("%%", "%"))
        : Optional.empty();
  }

  private static ConfigurationException refusal(List<ConfigurationProblem> problems) {
    return new ConfigurationException("the settings", problems);
  }
}
