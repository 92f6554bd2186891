package io.ec2cluster.internal.os.text;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.Map;

/** Writes nested maps and lists in their own order. */
public final class JsonMaps {
  private static final JSON COMPACT =
      JSON.builder().enable(JSON.Feature.WRITE_NULL_PROPERTIES).build();
  private static final JSON INDENTED = COMPACT.with(JSON.Feature.PRETTY_PRINT_OUTPUT);

  private JsonMaps() {}

  /** JSON on one line. */
  public static String compact(Map<String, ?> values) {
    return text(COMPACT, values);
  }

  public static String indented(Map<String, ?> values) {
    return text(INDENTED, values);
  }

  /** The values in another format. */
  public static String text(JSON format, Object values) {
    try {
      return format.asString(values);
    } catch (IOException impossible) {
      throw new IllegalStateException("writing a string failed", impossible);
    }
  }
}
