package io.ec2cluster.internal.os.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.jr.ob.JSON;
import io.ec2cluster.UsageException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value from untrusted text. What is missing reads as empty, because programs such as etcd
 * leave out what is false, zero or empty. The client jar has this class too, and has no Guava.
 *
 * @param value a map, list, text, number, boolean or null, which nobody changes
 */
public record JsonTree(@Nullable Object value) {
  private static final int MAX_DEPTH = 64;
  private static final int MAX_LENGTH = 1 << 20;

  /** Interning and a shared table of names do not help with untrusted input. */
  private static final JsonFactory STRICT =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private static final JsonFactory COMMENTED =
      STRICT
          .rebuild()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
          .build();

  /** A deferred map changes as it is read, so threads could not share it. */
  private static final JSON VALUES =
      JSON.builder()
          .disable(JSON.Feature.USE_DEFERRED_MAPS)
          .enable(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  /**
   * Parses a text with a single value. Size and depth are limited, and duplicate keys are refused.
   *
   * @throws UsageException if it is not valid JSON; the message gives line and column but never the
   *     content, which may be secret
   */
  public static JsonTree parse(String text) {
    return read(text, STRICT);
  }

  /** Like {@link #parse}, but allows the comments of people: {@code #}, {@code //}, {@code /*}. */
  public static JsonTree parseWithComments(String text) {
    return read(text, COMMENTED);
  }

  /**
   * Like {@link #parse}, for an object that a program has written.
   *
   * @throws IOException if the text is no JSON object
   */
  public static JsonTree parseObject(String text) throws IOException {
    try {
      JsonTree tree = parse(text);
      if (!tree.isObject()) {
        throw new IOException("expected a JSON object");
      }
      return tree;
    } catch (UsageException invalid) {
      throw new IOException(invalid.getMessage(), invalid);
    }
  }

  /** Reads the value at which a parser stands. */
  public static JsonTree read(JsonParser parser) throws IOException {
    return new JsonTree(VALUES.anyFrom(parser));
  }

  /** Does not pass on the parser's exception or message, because they quote the text. */
  private static JsonTree read(String text, JsonFactory syntax) {
    if (text.length() > MAX_LENGTH) {
      throw new UsageException(
          "JSON of %s characters: expected at most %s, make it smaller"
              .formatted(text.length(), MAX_LENGTH));
    }
    try (JsonParser parser = syntax.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new UsageException("no JSON value: the text is empty, expected one value");
      }
      JsonTree tree = read(parser);
      if (parser.nextToken() != null) {
        throw invalid(parser.currentTokenLocation(), "the end behind one value");
      }
      return tree;
    } catch (IOException | NumberFormatException invalid) {
      throw invalid(
          invalid instanceof JsonProcessingException located ? located.getLocation() : null,
          "one value, each key once, at most " + MAX_DEPTH + " levels");
    }
  }

  private static UsageException invalid(@Nullable JsonLocation at, String expected) {
    String place = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    return new UsageException("not JSON" + place + ": expected " + expected);
  }

  public boolean isObject() {
    return value instanceof Map;
  }

  public boolean isArray() {
    return value instanceof List;
  }

  public boolean isString() {
    return value instanceof String;
  }

  /** Whether it is null or missing. */
  public boolean isNull() {
    return value == null;
  }

  /** The value that these keys lead to through nested objects. */
  public JsonTree at(String... path) {
    Object found = value;
    for (String key : path) {
      found = found instanceof Map<?, ?> object ? object.get(key) : null;
    }
    return new JsonTree(found);
  }

  /** The member of an object. Empty if it is missing or null, or if this is not an object. */
  public Optional<JsonTree> find(String key) {
    return Optional.of(at(key)).filter(member -> !member.isNull());
  }

  /** The text of a string, number or boolean, with all digits; empty for other values. */
  public Optional<String> scalar() {
    return Optional.ofNullable(isObject() || isArray() ? null : value).map(Object::toString);
  }

  /** The scalar at a path, or an empty text. */
  public String text(String... path) {
    return at(path).scalar().orElse("");
  }

  /**
   * The unsigned number in a member; 0 if it is missing.
   *
   * @throws NumberFormatException if it is not such a number
   */
  public long number(String key) {
    return at(key).scalar().map(Long::parseUnsignedLong).orElse(0L);
  }

  /** The values of an array. */
  public List<JsonTree> items() {
    return value instanceof List<?> array ? array.stream().map(JsonTree::new).toList() : List.of();
  }

  /** The scalars of an array. */
  public List<String> texts() {
    return items().stream().flatMap(item -> item.scalar().stream()).toList();
  }

  /** The members of an object, in the order of the text. */
  public Map<String, JsonTree> members() {
    Map<String, JsonTree> members = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> object) {
      object.forEach((key, member) -> members.put(key.toString(), new JsonTree(member)));
    }
    return members;
  }

  /** The scalar members of an object, in the order of the text. */
  public Map<String, String> textsByKey() {
    Map<String, String> texts = new LinkedHashMap<>();
    members().forEach((key, member) -> member.scalar().ifPresent(text -> texts.put(key, text)));
    return texts;
  }
}
