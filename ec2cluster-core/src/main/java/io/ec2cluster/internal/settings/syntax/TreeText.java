package io.ec2cluster.internal.settings.syntax;

import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.google.common.base.Ascii;
import io.ec2cluster.internal.os.text.JsonMaps;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes a tree as a file that gives the same settings. Comments and layout are not kept. */
public final class TreeText {
  private TreeText() {}

  /**
   * The text.
   *
   * @param file its name; the ending {@code .json} means JSON, and any other YAML
   */
  public static String of(String file, ConfigNode.Mapping tree) {
    return Ascii.toLowerCase(file).endsWith(".json")
        ? JsonMaps.indented(values(tree)) + "\n"
        : YamlWriter.text(
            values(tree), YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR, String::valueOf);
  }

  private static Map<String, @Nullable Object> values(ConfigNode.Mapping section) {
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    section.entries().forEach((key, entry) -> values.put(key, value(entry.value())));
    return values;
  }

  private static @Nullable Object value(ConfigNode node) {
    if (node instanceof ConfigNode.Mapping section) {
      return values(section);
    }
    if (node instanceof ConfigNode.Sequence list) {
      return list.items().stream().map(TreeText::value).toList();
    }
    return ConfigNode.isNull(node) ? null : ((ConfigNode.Scalar) node).text();
  }
}
