package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the writes that a standby has refused in its log, be that text, CSV or JSON (documentation,
 * "Error Reporting and Logging").
 */
final class RefusedWritesLogParser {
  private static final Pattern CSV = Pattern.compile("[^,]++,\".*?\",(\\d{1,9}),\"");
  private static final Pattern JSON = Pattern.compile("\\{\"timestamp\":.*?,\"pid\":(\\d{1,9}),");
  private static final Pattern PROCESS_ESCAPE = Pattern.compile("%-?\\d*+p");
  private static final Pattern TIMES = Pattern.compile("%[mts]");
  private static final Pattern ESCAPES = Pattern.compile("%-?\\d*+.");

  /** Enough for what precedes the message. The statement may follow in the same line. */
  private static final int HEAD = 1000;

  private final List<Pattern> formats;

  /** For a server with this log_line_prefix. */
  RefusedWritesLogParser(String prefix) {
    List<String> parts = Splitter.on(PROCESS_ESCAPE).limit(2).splitToList(prefix);
    this.formats =
        parts.size() < 2
            ? List.of(JSON, CSV)
            : List.of(JSON, CSV, Pattern.compile(expression(parts.get(0)) + " *+(\\d{1,9})"));
  }

  /** Each field ends at the first separator after it, so those within a time are spelt out. */
  private static String expression(String prefix) {
    String spelt = TIMES.matcher(prefix.replace("%q", "")).replaceAll("%a %a %a");
    return Splitter.on(ESCAPES)
        .splitToStream(spelt)
        .map(Pattern::quote)
        .collect(Collectors.joining(")(?>.*?", "(?>", ")"));
  }

  List<Integer> processesIn(String log) {
    return log.lines()
        .map(line -> Ascii.truncate(line, HEAD, ""))
        .filter(RefusedWritesLogParser::isRefusal)
        .flatMap(this::process)
        .distinct()
        .toList();
  }

  private Stream<Integer> process(String line) {
    return formats.stream()
        .map(format -> format.matcher(line))
        .filter(Matcher::lookingAt)
        .limit(1)
        .map(match -> Integer.valueOf(match.group(1)));
  }

  /** See {@code PreventCommandIfReadOnly} and {@code PreventCommandDuringRecovery} in utility.c. */
  private static boolean isRefusal(String line) {
    return line.contains("ERROR")
        && Stream.of(" in a read-only transaction", " during recovery")
            .anyMatch(end -> line.endsWith(end) || line.contains(end + "\""));
  }
}
