package io.ec2cluster.internal.agent.http;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes metrics in the text format of OpenMetrics 1.0
 * (https://github.com/prometheus/OpenMetrics/blob/main/specification/OpenMetrics.md), or in
 * Prometheus's older text format 0.0.4, which has the same samples. Not thread-safe.
 */
final class OpenMetrics {
  /** The media type. */
  static final String TYPE = "application/openmetrics-text; version=1.0.0; charset=utf-8";

  /** The media type of the older format. */
  static final String PLAIN_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final Set<String> UNITS = Set.of("bytes", "seconds");

  private final StringBuilder text = new StringBuilder();
  private final boolean plain;

  /**
   * Begins an empty text.
   *
   * @param plain whether to write the older format
   */
  OpenMetrics(boolean plain) {
    this.plain = plain;
  }

  /** Begins a metric family; its samples follow. A name ends with its unit, if there is one. */
  OpenMetrics family(String family, String type, String help) {
    // The older format names a counter as its samples, and has no units.
    String name = plain && type.equals("counter") ? family + "_total" : family;
    text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    String unit = name.substring(name.lastIndexOf('_') + 1);
    if (!plain && UNITS.contains(unit)) {
      text.append("# UNIT ").append(name).append(' ').append(unit).append('\n');
    }
    text.append("# HELP ").append(name).append(' ').append(escaped(help)).append('\n');
    return this;
  }

  OpenMetrics sample(String name, Map<String, String> labels, String value) {
    text.append(name);
    if (!labels.isEmpty()) {
      text.append(
          new TreeMap<>(labels)
              .entrySet().stream()
                  .map(label -> label.getKey() + "=\"" + escaped(label.getValue()) + '"')
                  .collect(Collectors.joining(",", "{", "}")));
    }
    text.append(' ').append(value).append('\n');
    return this;
  }

  /** The complete text. */
  String end() {
    return plain ? text.toString() : text + "# EOF\n";
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }
}
