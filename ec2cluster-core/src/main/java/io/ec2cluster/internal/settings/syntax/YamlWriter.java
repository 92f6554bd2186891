package io.ec2cluster.internal.settings.syntax;

import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.jr.ob.JSON;
import io.ec2cluster.internal.os.text.JsonMaps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes nested maps and lists as YAML. */
public final class YamlWriter {

  private YamlWriter() {}

  /**
   * The YAML text, without a document marker.
   *
   * @param style an additional feature of the generator
   * @param asText converts each value that is no map, list, whole number or boolean
   */
  public static String text(
      Map<String, ?> values, YAMLGenerator.Feature style, Function<Object, String> asText) {
    YAMLFactory factory =
        YAMLFactory.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .disable(YAMLGenerator.Feature.SPLIT_LINES)
            .enable(style)
            .build();
    JSON yaml = JSON.builder(factory).enable(JSON.Feature.WRITE_NULL_PROPERTIES).build();
    return JsonMaps.text(yaml, members(values, asText));
  }

  private static Map<Object, @Nullable Object> members(
      Map<?, ?> map, Function<Object, String> asText) {
    Map<Object, @Nullable Object> members = new LinkedHashMap<>();
    map.forEach((key, member) -> members.put(key, plain(member, asText)));
    return members;
  }

  private static @Nullable Object plain(@Nullable Object value, Function<Object, String> asText) {
    if (value instanceof Map<?, ?> map) {
      return members(map, asText);
    }
    if (value instanceof List<?> list) {
      return list.stream().map(item -> plain(item, asText)).toList();
    }
    return value == null
            || value instanceof Integer
            || value instanceof Long
            || value instanceof Boolean
        ? value
        : asText.apply(value);
  }
}
