package io.ec2cluster.internal.os.json;

import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.internal.os.text.RecordShape;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads what {@link JsonText} has written, perhaps in another version: unknown members are ignored,
 * and optional ones and collections may be missing. The client jar has it too, and has no Guava.
 */
public final class JsonRecordReader {
  private JsonRecordReader() {}

  /**
   * The record.
   *
   * @throws IllegalArgumentException if the tree has another form
   */
  public static <T extends Record> T read(JsonTree tree, Class<T> type) {
    return type.cast(record(tree, type));
  }

  private static Object record(JsonTree tree, Class<?> type) {
    RecordShape shape = RecordShape.of(type);
    try {
      return shape
          .constructor()
          .newInstance(
              shape.components().stream()
                  .map(one -> value(tree.at(one.getName()), one.getGenericType()))
                  .toArray());
    } catch (ReflectiveOperationException | DateTimeException wrong) {
      throw new IllegalArgumentException("no " + type.getSimpleName(), wrong);
    }
  }

  private static Object value(JsonTree tree, Type type) {
    if (type instanceof ParameterizedType generic) {
      return container(tree, generic.getRawType(), generic.getActualTypeArguments());
    }
    Class<?> plain = (Class<?>) type;
    if (plain == OptionalLong.class) {
      return tree.scalar().stream().mapToLong(Long::parseLong).findAny();
    }
    return plain.isRecord()
        ? record(tree, plain)
        : scalar(tree.scalar().orElseThrow(() -> unexpected(plain)), plain);
  }

  private static Object container(JsonTree tree, Type type, Type[] arguments) {
    Type item = arguments[arguments.length - 1];
    if (type == Optional.class) {
      return tree.isNull() ? Optional.empty() : Optional.of(value(tree, item));
    }
    if (type == Map.class) {
      Map<String, Object> members = new LinkedHashMap<>();
      tree.members().forEach((key, one) -> members.put(key, value(one, item)));
      return Collections.unmodifiableMap(members);
    }
    List<Object> items = tree.items().stream().map(one -> value(one, item)).toList();
    return type == Set.class ? Collections.unmodifiableSet(new LinkedHashSet<>(items)) : items;
  }

  private static Object scalar(String text, Class<?> type) {
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants())
          .filter(constant -> KebabCase.ofConstant((Enum<?>) constant).equals(text))
          .findAny()
          .orElseThrow(() -> unexpected(type));
    }
    return switch (type.getSimpleName()) {
      case "String" -> text;
      case "Boolean", "boolean" -> Boolean.valueOf(text);
      case "Integer", "int" -> Integer.valueOf(text);
      case "Long", "long" -> Long.valueOf(text);
      case "Instant" -> Instant.parse(text);
      case "Duration" ->
          text.startsWith("P") ? Duration.parse(text) : Duration.ofMillis(Long.parseLong(text));
      default -> throw unexpected(type);
    };
  }

  private static IllegalArgumentException unexpected(Class<?> type) {
    return new IllegalArgumentException("expected a value of type " + type.getSimpleName());
  }
}
