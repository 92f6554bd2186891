package io.ec2cluster.postgres.internal.pooler;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a file that PgBouncer includes below {@code [databases]}. It is the user's, so only
 * hosts and ports are changed. The syntax is that of PgBouncer's cfparser.c and loader.c, which
 * unlike libpq know no backslash escapes.
 */
final class IncludeFile {
  /** Earlier versions wrote the whole file, and began it with this line. */
  private static final String OLD_HEADER = "; Written by ec2cluster: changes are lost.\n";

  private static final String FALLBACK = "*";
  private static final Pattern SECTION = Pattern.compile("\\s*+\\[([^]]*+)]");
  private static final Pattern ENTRY =
      Pattern.compile("\\s*+('[^']++'|[\\w.*-]++)[ \\t]*+=[ \\t]*+");
  private static final Pattern KEY = Pattern.compile(" *+([^ =]++) *+= *+");

  private final String text;

  /** Each with its line end. */
  private final List<String> lines;

  private final List<Entry> entries = new ArrayList<>();

  /** The number of lines up to the end of {@code [databases]}. */
  private int end;

  /** A database in a line, whose options lie between two positions. */
  private record Entry(String name, int line, int from, int to) {}

  IncludeFile(String text) {
    this.text = text;
    this.lines = text.isEmpty() ? List.of() : List.of(text.split("(?<=\n)", 0));
    boolean databases = true;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      Matcher section = SECTION.matcher(line);
      if (section.lookingAt()) {
        databases = section.group(1).equals("databases");
      }
      if (databases) {
        end = i + 1;
        Matcher entry = ENTRY.matcher(line);
        if (entry.lookingAt()) {
          int to = Math.max(entry.end(), line.stripTrailing().length());
          entries.add(new Entry(entry.group(1).replace("'", ""), i, entry.end(), to));
        }
      }
    }
  }

  /** Whether the file has an entry that serves this database: its own, or the fallback. */
  boolean serves(String database) {
    return entries.stream()
        .anyMatch(entry -> entry.name().equals(database) || entry.name().equals(FALLBACK));
  }

  /** Edits a file as bytes, because a password in a changed line may be in any encoding. */
  static byte[] pointedAt(byte[] file, List<String> databases, String host, int port) {
    List<String> names =
        databases.stream().map(name -> new String(name.getBytes(UTF_8), ISO_8859_1)).toList();
    return new IncludeFile(new String(file, ISO_8859_1))
        .pointedAt(names, host, port)
        .getBytes(ISO_8859_1);
  }

  /**
   * The text in which these databases lead to one server. A missing entry is added, with the
   * options of the fallback, which has served its clients so far.
   */
  String pointedAt(List<String> databases, String host, int port) {
    List<String> edited = new ArrayList<>(lines);
    Set<String> missing = new LinkedHashSet<>(databases);
    String fallback = "";
    for (Entry entry : entries) {
      String line = lines.get(entry.line());
      String options = line.substring(entry.from(), entry.to());
      if (entry.name().equals(FALLBACK)) {
        fallback = options;
      } else if (databases.contains(entry.name())) {
        missing.remove(entry.name());
        edited.set(
            entry.line(),
            line.substring(0, entry.from())
                + withAddress(options, host, port)
                + line.substring(entry.to()));
      }
    }
    String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
    if (!missing.isEmpty() && end > 0 && !edited.get(end - 1).endsWith("\n")) {
      edited.set(end - 1, edited.get(end - 1) + lineEnd);
    }
    String options = withAddress(fallback, host, port);
    edited.addAll(end, missing.stream().map(name -> name + " = " + options + lineEnd).toList());
    String result = String.join("", edited);
    return !result.equals(text) && result.startsWith(OLD_HEADER)
        ? result.substring(OLD_HEADER.length())
        : result;
  }

  /** Whatever follows a syntax error stays as it is, and PgBouncer reports it. */
  private static String withAddress(String options, String host, int port) {
    Map<String, String> address = new LinkedHashMap<>();
    address.put("host", host);
    address.put("port", String.valueOf(port));
    Set<String> missing = new LinkedHashSet<>(address.keySet());
    StringBuilder edited = new StringBuilder();
    Matcher key = KEY.matcher(options);
    int at = 0;
    while (key.region(at, options.length()).lookingAt()) {
      at = endOfValue(options, key.end());
      String value = options.substring(key.end(), at);
      String wanted = address.get(key.group(1));
      if (wanted != null) {
        missing.remove(key.group(1));
        value = value.startsWith("'") ? "'" + wanted + "'" : wanted;
      }
      edited.append(key.group()).append(value);
    }
    edited.append(options, at, options.length());
    List<String> words = new ArrayList<>();
    missing.forEach(name -> words.add(name + "=" + address.get(name)));
    if (!edited.isEmpty()) {
      words.add(edited.toString());
    }
    return String.join(" ", words);
  }

  /** A value ends at a space, or is in single quotes, of which two in a row stand for one. */
  private static int endOfValue(String options, int from) {
    if (!options.startsWith("'", from)) {
      int space = options.indexOf(' ', from);
      return space < 0 ? options.length() : space;
    }
    int quote = options.indexOf('\'', from + 1);
    while (quote >= 0 && options.startsWith("''", quote)) {
      quote = options.indexOf('\'', quote + 2);
    }
    return quote < 0 ? options.length() : quote + 1;
  }
}
