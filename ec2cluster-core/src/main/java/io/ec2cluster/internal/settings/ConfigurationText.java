package io.ec2cluster.internal.settings;

import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.syntax.YamlWriter;
import java.util.List;
import java.util.Map;

/**
 * Writes a configuration as YAML. {@link Configuration#parse} reads the same values back. Texts are
 * quoted, and <code>${</code> in them is escaped so that it is taken literally.
 */
public final class ConfigurationText {
  private ConfigurationText() {}

  /**
   * The YAML text, with comment lines before it.
   *
   * @param comments lines without the leading {@code #}; unprintable characters are replaced
   * @param values by key: texts, whole numbers, booleans, and lists and maps of these
   * @throws IllegalArgumentException if a value has another type
   */
  public static String yaml(List<String> comments, Map<String, ?> values) {
    StringBuilder text = new StringBuilder();
    comments.forEach(comment -> text.append(comment(comment)));
    return text
        + YamlWriter.text(
            values, YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR, ConfigurationText::escaped);
  }

  private static String comment(String line) {
    return line.isEmpty() ? "#\n" : "# " + SafeText.printable(line) + "\n";
  }

  private static String escaped(Object value) {
    if (value instanceof String text) {
      // In the file, ${NAME} is an environment variable and $${ a literal ${.
      return text.replace("${", "$${");
    }
    throw new IllegalArgumentException("no form for " + value.getClass());
  }
}
