package io.ec2cluster.internal.os.json;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.jr.ob.JSON;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.config.Secret;
import io.ec2cluster.config.Template;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.text.Fraction;
import io.ec2cluster.internal.os.text.JsonMaps;
import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.internal.os.text.RecordShape;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes reports, answers and other records as indented JSON, with the members in the order of the
 * record's components.
 *
 * <p>Members are named like the components. An empty Optional becomes null, so every member is
 * always present. Enums are in kebab case. Durations are ISO 8601, or milliseconds if the
 * component's name ends in {@code Millis}; instants are ISO 8601. Paths, names, sizes and similar
 * values are written as text. Secrets are hidden.
 */
public final class JsonText {
  private static final Set<Class<?>> PLAIN =
      Set.of(
          String.class,
          Boolean.class,
          Integer.class,
          Long.class,
          BigInteger.class,
          BigDecimal.class);

  /** The types that are written as text, including some records. */
  private static final Set<Class<?>> TEXTS =
      Set.of(
          DataSize.class,
          DnsName.class,
          Fraction.class,
          Secret.class,
          Template.class,
          Instant.class,
          URI.class,
          Character.class);

  private static final DefaultIndenter INDENT = new DefaultIndenter("  ", "\n");
  private static final JSON FORMAT =
      JSON.builder()
          .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
          .prettyPrinter(
              new DefaultPrettyPrinter().withObjectIndenter(INDENT).withArrayIndenter(INDENT))
          .build();

  private JsonText() {}

  /**
   * A record as JSON, ending with a line feed.
   *
   * @throws IllegalArgumentException if the type of a component has no JSON form
   */
  public static String of(Record value) {
    return JsonMaps.text(FORMAT, members(value)) + "\n";
  }

  /** A value as maps, lists and scalars. Its name determines the format of a duration. */
  private static @Nullable Object plain(String name, Object value) {
    if (PLAIN.contains(value.getClass())) {
      return value;
    } else if (TEXTS.contains(value.getClass()) || value instanceof Path || value instanceof Enum) {
      return text(value);
    } else if (value instanceof Duration duration) {
      return name.endsWith("Millis") ? duration.toMillis() : duration.toString();
    } else if (value instanceof Optional<?> optional) {
      return optional.isPresent() ? plain(name, optional.get()) : null;
    } else if (value instanceof OptionalInt optional) {
      return optional.isPresent() ? optional.getAsInt() : null;
    } else if (value instanceof OptionalLong optional) {
      return optional.isPresent() ? optional.getAsLong() : null;
    } else if (value instanceof Collection<?> items) {
      return items.stream().map(item -> plain(name, item)).toList();
    } else if (value instanceof Map<?, ?> map) {
      // Sorted, because the order of a map can differ between processes.
      Map<String, @Nullable Object> sorted = new TreeMap<>();
      map.forEach((key, member) -> sorted.put(text(key), plain(text(key), member)));
      return sorted;
    } else if (value instanceof Record record) {
      return members(record);
    }
    throw new IllegalArgumentException(
        "'" + name + "' is a " + value.getClass().getName() + ", which has no exact JSON form");
  }

  private static String text(Object value) {
    return value instanceof Enum<?> constant ? KebabCase.ofConstant(constant) : value.toString();
  }

  private static Map<String, @Nullable Object> members(Record record) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    for (RecordComponent component : RecordShape.of(record.getClass()).components()) {
      String name = component.getName();
      try {
        members.put(name, plain(name, component.getAccessor().invoke(record)));
      } catch (ReflectiveOperationException failed) {
        throw new IllegalStateException("reading " + component + " failed", failed);
      }
    }
    return members;
  }
}
