package io.ec2cluster.postgres.internal.format;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import io.ec2cluster.UsageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The syntax of {@code postgresql.conf} and {@code recovery.conf}: {@code name = value} lines, the
 * equals sign optional, values with white space or special characters in single quotes
 * (documentation, "Parameter Interaction via the Configuration File").
 */
public final class ConfFile {
  /** A comment may end with a carriage return, which the server treats as white space. */
  private static final Pattern BLANK = Pattern.compile("\\s*(#.*)?", Pattern.DOTALL);

  /** The possessive quantifier keeps the matcher from recursing for each character of a value. */
  private static final Pattern ENTRY =
      Pattern.compile(
          "\\s*([A-Za-z_][A-Za-z0-9_$.]*)(?:\\s*=\\s*|\\s+)"
              + "(?:'((?:[^'\\\\]|\\\\.|'')*+)'|([^\\s#'=][^\\s#]*))\\s*(#.*)?",
          Pattern.DOTALL);

  private static final Pattern ESCAPE =
      Pattern.compile("''|\\\\(?:([0-7]{1,3})|.)", Pattern.DOTALL);

  private ConfFile() {}

  /**
   * A line of the file.
   *
   * @param name the parameter, in lower case
   * @param value its value without quotes and escapes
   * @param line the line's number, from 1
   */
  public record Entry(String name, String value, int line) {}

  /** The entries in order. A malformed line is an error that names it. */
  public static List<Entry> parse(String text, String origin) {
    List<Entry> entries = new ArrayList<>();
    int number = 0;
    for (String line : Splitter.on('\n').split(text)) {
      number++;
      if (!BLANK.matcher(line).matches()) {
        int at = number;
        entries.add(
            entry(line, number)
                .orElseThrow(() -> new UsageException(origin + ":" + at + ": " + problem(line))));
      }
    }
    return List.copyOf(entries);
  }

  /** The last value of each parameter. Malformed lines are skipped; the server reports them. */
  public static Map<String, String> values(String text) {
    Map<String, String> values = new LinkedHashMap<>();
    entries(text).forEach(entry -> values.put(entry.name(), entry.value()));
    return values;
  }

  /** Every entry in order. Malformed lines are skipped here too. */
  public static List<Entry> entries(String text) {
    List<Entry> entries = new ArrayList<>();
    int number = 0;
    for (String line : Splitter.on('\n').split(text)) {
      entry(line, ++number).ifPresent(entries::add);
    }
    return List.copyOf(entries);
  }

  /** The entry on a line, if there is one. */
  public static Optional<Entry> entry(String line, int number) {
    Matcher matcher = ENTRY.matcher(line);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String quoted = matcher.group(2);
    String value = quoted == null ? matcher.group(3) : unescaped(quoted);
    return Optional.of(
        new Entry(Ascii.toLowerCase(matcher.group(1)), value == null ? "" : value, number));
  }

  /** A line that sets a parameter; the value is quoted and escaped. */
  public static String line(String name, String value) {
    return name + " = " + quoted(value) + "\n";
  }

  /** A value in quotes. Line breaks are escaped, because the server has no multi-line values. */
  static String quoted(String value) {
    if (value.indexOf('\0') >= 0) {
      throw new UsageException(
          "a PostgreSQL setting holds a NUL character, which no value may: remove it");
    }
    return "'"
        + value.replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n").replace("\r", "\\r")
        + "'";
  }

  private static String unescaped(String quoted) {
    return ESCAPE.matcher(quoted).replaceAll(escape -> Matcher.quoteReplacement(meaning(escape)));
  }

  private static String meaning(MatchResult escape) {
    if (escape.group(1) != null) {
      return Character.toString(Integer.parseInt(escape.group(1), 8) & 0xff);
    }
    return switch (escape.group()) {
      case "\\n" -> "\n";
      case "\\r" -> "\r";
      case "\\t" -> "\t";
      case "\\b" -> "\b";
      case "\\f" -> "\f";
      default -> escape.group().substring(1);
    };
  }

  private static String problem(String line) {
    long quotes = line.chars().filter(c -> c == '\'').count();
    String found =
        quotes % 2 == 1 ? "a quote is opened and never closed" : "this is no 'name = value'";
    return found
        + "; expected for example restore_command = 'cp /archive/%f %p', the value in single"
        + " quotes";
  }
}
