package io.ec2cluster.internal.settings.syntax;

import com.google.common.collect.ImmutableMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A part of the configuration, with its origin. Immutable. */
public sealed interface ConfigNode {
  /** Its origin: {@code file:line}, an option, or {@code default}. */
  String origin();

  /** What it is, for error messages. */
  String kind();

  /** Whether it is null in YAML or JSON. */
  static boolean isNull(ConfigNode node) {
    return node instanceof Scalar scalar && scalar.style() == Style.NULL;
  }

  /**
   * A single value, kept as text, so that digits, leading zeros and case are preserved.
   *
   * @param text the text
   * @param style how it was written
   */
  record Scalar(String origin, String text, Style style) implements ConfigNode {
    @Override
    public String kind() {
      return style == Style.NULL ? "nothing" : "a single value";
    }
  }

  /** How a scalar was written. */
  enum Style {
    /** In the file: <code>${NAME}</code> is replaced. */
    WRITTEN,
    /** An option or a default: nothing is replaced, because the shell has already done that. */
    VERBATIM,
    /** The null of YAML and JSON, which means the same as a missing key. */
    NULL
  }

  /**
   * A list.
   *
   * @param items its elements
   */
  record Sequence(String origin, List<ConfigNode> items) implements ConfigNode {
    /** Copies the list. */
    public Sequence {
      items = List.copyOf(items);
    }

    @Override
    public String kind() {
      return "a list";
    }
  }

  /**
   * Keys and values.
   *
   * @param entries the values by key, in the order of the text
   */
  record Mapping(String origin, Map<String, Entry> entries) implements ConfigNode {
    /** Copies the map, keeping its order. */
    public Mapping {
      entries = ImmutableMap.copyOf(entries);
    }

    /** A section without keys. */
    public static Mapping empty(String origin) {
      return new Mapping(origin, Map.of());
    }

    /** A copy with the value of one key added or replaced. */
    public Mapping with(String key, ConfigNode value) {
      Map<String, Entry> changed = new LinkedHashMap<>(entries);
      changed.put(key, new Entry(value.origin(), value));
      return new Mapping(origin, changed);
    }

    /** The entry with this key. */
    public Optional<Entry> find(String key) {
      return Optional.ofNullable(entries.get(key));
    }

    @Override
    public String kind() {
      return "a section of keys";
    }
  }

  /**
   * A key's origin and its value.
   *
   * @param origin the origin of the key
   * @param value its value
   */
  record Entry(String origin, ConfigNode value) {}
}
