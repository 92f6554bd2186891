package io.ec2cluster.internal.settings.syntax;

import com.google.common.base.Ascii;
import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.internal.settings.SyntaxHint;
import io.ec2cluster.internal.settings.syntax.Syntax.SyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the text of a configuration file as JSON or YAML.
 *
 * <p>A file named {@code .json} is JSON. Any other text that starts with a brace can be either.
 * JSON is tried first, because it allows comments with slashes, then YAML, whose flow style needs
 * no quotes. If both fail, the error of the parser that got further is reported.
 */
public final class ConfigParser {
  private static final Pattern BRACE_FIRST =
      Pattern.compile("(?:\\s++|#[^\\n]*+|//[^\\n]*+|/\\*(?s:.*?)\\*/)*+\\{");
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final String file;
  private final String text;
  private final Problems problems;

  /**
   * Creates a reader for one text.
   *
   * @param file the file's name, which determines the syntax and appears in error messages
   */
  public ConfigParser(String file, String text, Problems problems) {
    this.file = file;
    this.text = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    this.problems = problems;
  }

  /** Parses the text. If that fails, it adds a problem and returns an empty tree. */
  public ConfigNode.Mapping read() {
    try {
      Problems found = new Problems();
      ConfigNode.Mapping tree = new ConfigParser(file, text, found).tree();
      if (PastedLines.haveMisled(tree) && reportPastedLines()) {
        return ConfigNode.Mapping.empty(tree.origin());
      }
      problems.addAll(found);
      return tree;
    } catch (SyntaxException invalid) {
      String place = file + ":" + invalid.line();
      if (reportPastedLines()) {
        return ConfigNode.Mapping.empty(place);
      }
      problems.add(
          ConfigurationProblem.of(
              place,
              "",
              "column "
                  + invalid.column()
                  + ": "
                  + invalid.getMessage()
                  + hint(invalid).map(cause -> " (" + cause + ")").orElse("")));
      return ConfigNode.Mapping.empty(place);
    }
  }

  /** Reports the lines of a server's own file, if the text is valid without them. */
  private boolean reportPastedLines() {
    PastedLines pasted = new PastedLines(file, text);
    try {
      new ConfigParser(file, pasted.rest(), new Problems()).tree();
    } catch (SyntaxException otherMistake) {
      return false;
    }
    pasted.problems().forEach(problems::add);
    return !pasted.problems().isEmpty();
  }

  private Optional<String> hint(SyntaxException invalid) {
    return String.valueOf(invalid.getMessage()).startsWith("not JSON")
        ? SyntaxHint.ofJson(text, invalid.line())
        : SyntaxHint.ofYaml(text, invalid.line());
  }

  private ConfigNode.Mapping tree() throws SyntaxException {
    if (Ascii.toLowerCase(file).endsWith(".json")) {
      return read(new JsonSyntax());
    }
    return BRACE_FIRST.matcher(text).lookingAt() ? jsonOrYaml() : read(new YamlSyntax());
  }

  private ConfigNode.Mapping jsonOrYaml() throws SyntaxException {
    try {
      return read(new JsonSyntax());
    } catch (SyntaxException notJson) {
      try {
        return read(new YamlSyntax());
      } catch (SyntaxException notYaml) {
        throw notYaml.isBehind(notJson) ? notYaml : notJson;
      }
    }
  }

  private ConfigNode.Mapping read(Syntax syntax) throws SyntaxException {
    return TreeReader.read(syntax, text, file, problems);
  }
}
