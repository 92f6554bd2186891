package io.ec2cluster.internal.settings;

import com.google.common.base.Splitter;
import io.ec2cluster.internal.os.text.RdsFormula;
import io.ec2cluster.internal.os.text.SafeText;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Explains common mistakes in YAML and JSON in plain terms. The parsers' own messages speak of
 * aliases and mappings, and often name the line after the mistake.
 */
public final class SyntaxHint {
  private static final String KEY = "^(\\s*+(?:- +)*+)([A-Za-z_][\\w.-]*)";
  private static final Pattern NO_BLANK = Pattern.compile(KEY + ":([^\\s/].*)$");
  private static final Pattern VALUE =
      Pattern.compile("^\\s*+(?:- +)*+(?:([A-Za-z_][\\w.-]*): +)?(\\S(?:.*\\S)?+)\\s*$");
  private static final Pattern AWKWARD = Pattern.compile("^(?:[*&!%@`|>,]|\\{\\{|\\]|\\}).*");
  private static final Pattern IN_LIST = Pattern.compile("[\\[,]\\s*([*&!%@`]|\\{\\{)");
  private static final Pattern QUOTED_PART = Pattern.compile("^(\"[^\"]*\"|'[^']*')\\s*[^\\s#].*");
  private static final Pattern TAB = Pattern.compile("^ *\t.*");
  private static final Pattern TYPOGRAPHIC = Pattern.compile("[“”„‟«»‘’]");
  private static final Pattern SINGLE = Pattern.compile("[{,:\\[]\\s*'");
  private static final Pattern COMMA_TOO_MUCH = Pattern.compile(",\\s*[}\\]]");

  /**
   * Calendars and names with variables. Other values that begin with a special character may be
   * secret.
   */
  private static final Pattern SHOWN =
      Pattern.compile("\\*[*/0-9 ,-]*|\\{\\{[\\w.{} -]*|%\\(\\w+\\)s[\\w.-]*");

  private static final String FENCE = "```";
  private static final String OF_FENCE = "``` comes from a chat or a README: remove the line";
  private static final int LONGEST = 60;

  private final List<String> lines;

  private SyntaxHint(String text) {
    this.lines = Splitter.on('\n').splitToList(text);
  }

  /**
   * The probable cause of a YAML error, with the fix.
   *
   * @param line the line of the error, from 1
   */
  public static Optional<String> ofYaml(String text, int line) {
    SyntaxHint hint = new SyntaxHint(text);
    return hint.before(line).mapToObj(hint::yaml).flatMap(Optional::stream).findFirst();
  }

  /**
   * The probable cause of a JSON error, with the fix.
   *
   * @param line the line of the error, from 1
   */
  public static Optional<String> ofJson(String text, int line) {
    SyntaxHint hint = new SyntaxHint(text);
    return hint.before(line).mapToObj(hint::json).flatMap(Optional::stream).findFirst();
  }

  /**
   * The first probable mistake in a JSON text, formatted as the end of a sentence; empty if none is
   * found.
   */
  public static String behindJson(String text) {
    SyntaxHint hint = new SyntaxHint(text);
    return IntStream.rangeClosed(1, hint.lines.size())
        .mapToObj(hint::json)
        .flatMap(Optional::stream)
        .findFirst()
        .map(cause -> " (" + cause + ")")
        .orElse("");
  }

  /** The line itself, and the last line before it that is neither empty nor a comment. */
  private IntStream before(int line) {
    int last = Math.min(Math.max(line, 1), lines.size());
    return IntStream.iterate(last, number -> number > 0, number -> number - 1)
        .filter(number -> number == last || !lines.get(number - 1).matches("\\s*(#.*)?"))
        .limit(2);
  }

  private Optional<String> yaml(int number) {
    String line = lines.get(number - 1);
    String place = "line " + number + ": ";
    if (line.strip().startsWith(FENCE)) {
      return Optional.of(place + OF_FENCE);
    }
    if (TAB.matcher(line).matches()) {
      return Optional.of(place + "a tab before the text: YAML takes blanks alone there");
    }
    if (RdsFormula.isIn(line)) {
      return Optional.of(
          place + "a formula of RDS: write a plain value, or a share of the memory such as 25%");
    }
    Matcher joined = NO_BLANK.matcher(line);
    if (joined.matches()) {
      return Optional.of(place + "a blank belongs behind '" + joined.group(2) + ":'");
    }
    Matcher value = VALUE.matcher(line);
    return value.matches()
        ? fault(value.group(2)).map(fault -> place + fault + example(value))
        : Optional.empty();
  }

  private static Optional<String> fault(String value) {
    if (value.startsWith("{{") || AWKWARD.matcher(value).matches()) {
      String first = value.startsWith("{{") ? "{{" : value.substring(0, 1);
      return Optional.of("a value that begins with " + first + " stands in quotes");
    }
    Matcher inList = IN_LIST.matcher(value);
    if (inList.find()) {
      return Optional.of("a word that begins with " + inList.group(1) + " stands in quotes");
    }
    if (QUOTED_PART.matcher(value).matches()) {
      return Optional.of("quotes stand around the whole value");
    }
    if (value.startsWith("\"") && value.contains("\\")) {
      return Optional.of("in double quotes a backslash is written twice, or use single quotes");
    }
    return value.matches("[^'\"\\[{].*: .*")
        ? Optional.of("a value that holds a colon and a blank stands in quotes")
        : Optional.empty();
  }

  /** The corrected line, if only quotes are missing and it contains no secret. */
  private static String example(Matcher line) {
    String value = line.group(2);
    String key = line.group(1) == null ? "" : line.group(1) + ": ";
    return value.length() <= LONGEST
            && SHOWN.matcher(value).matches()
            && !SecretRedaction.hides(key, value)
        ? ": " + key + "\"" + SafeText.printable(value) + "\""
        : "";
  }

  private Optional<String> json(int number) {
    String line = lines.get(number - 1);
    String place = "line " + number + ": ";
    String on = number < lines.size() ? line + " " + lines.get(number) : line;
    if (line.strip().startsWith(FENCE)) {
      return Optional.of(place + OF_FENCE);
    }
    if (TYPOGRAPHIC.matcher(line).find()) {
      return Optional.of(place + "typographic quotes; JSON takes the straight ones, \"");
    }
    if (SINGLE.matcher(line).find()) {
      return Optional.of(place + "single quotes; JSON takes double ones, \"");
    }
    return COMMA_TOO_MUCH.matcher(on).find()
        ? Optional.of(place + "a comma behind the last entry: remove it")
        : Optional.empty();
  }
}
