package io.ec2cluster.internal.os.text;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Named texts as one line of printable ASCII, as in a URL's query. Readers skip unknown names. */
public final class QueryString {
  private static final Pattern MALFORMED = Pattern.compile("%(?!\\p{XDigit}{2})");

  private QueryString() {}

  public static String text(Map<String, String> fields) {
    return new TreeMap<>(fields)
        .entrySet().stream()
            .map(field -> encode(field.getKey()) + "=" + encode(field.getValue()))
            .collect(Collectors.joining("&"));
  }

  /** What is no field is left out. */
  public static Map<String, String> parse(String text) {
    Map<String, String> fields = new TreeMap<>();
    for (String field : Splitter.on('&').split(text.strip())) {
      List<String> parts = Splitter.on('=').splitToList(field);
      if (parts.size() == 2 && !MALFORMED.matcher(field).find()) {
        fields.put(decode(parts.get(0)), decode(parts.get(1)));
      }
    }
    return fields;
  }

  /** A field as a number; 0 if it is none. */
  public static long number(Map<String, String> fields, String name) {
    return Optional.ofNullable(Longs.tryParse(fields.getOrDefault(name, ""))).orElse(0L);
  }

  /** A field's words. */
  public static List<String> words(Map<String, String> fields, String name) {
    return Splitter.on(' ').omitEmptyStrings().splitToList(fields.getOrDefault(name, ""));
  }

  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  public static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }
}
