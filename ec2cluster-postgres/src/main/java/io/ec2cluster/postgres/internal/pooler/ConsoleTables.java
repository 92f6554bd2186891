package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The answers to SHOW commands. The columns differ by version, so they are found by their names.
 *
 * @param output of the {@link #question}; empty if PgBouncer does not run
 */
record ConsoleTables(String output) {
  /** A row by its columns' names. */
  record Row(Map<String, String> values) {
    String text(String column) {
      return values.getOrDefault(column, "");
    }

    /** The sum of these columns. One that this version lacks counts as 0. */
    int number(String... columns) {
      return Stream.of(columns)
          .mapToInt(column -> Objects.requireNonNullElse(Ints.tryParse(text(column)), 0))
          .sum();
    }
  }

  /** For psql. The names of users and databases may contain its usual separator. */
  static String question(String... subjects) {
    return Stream.of(subjects)
        .map(subject -> "SHOW " + subject + ";\n\\echo\n")
        .collect(Collectors.joining("", "\\t off\n\\f '\\t'\n", "\\f '|'\n\\t on\n"));
  }

  /** The answer for the subject at this place of the question. */
  List<Row> rows(int place) {
    List<List<String>> lines =
        Iterables.get(Splitter.on("\n\n").split(output), place, "")
            .lines()
            .map(Splitter.on('\t')::splitToList)
            .toList();
    List<Row> rows = new ArrayList<>();
    for (List<String> line : Iterables.skip(lines, 1)) {
      List<String> names = lines.get(0);
      if (line.size() >= names.size()) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
          values.put(names.get(i), line.get(i));
        }
        rows.add(new Row(values));
      }
    }
    return rows;
  }

  /** The same for an answer that has a name and a value in each row. */
  Row pairs(int place, String name, String value) {
    Map<String, String> values = new HashMap<>();
    rows(place).forEach(row -> values.put(row.text(name), row.text(value)));
    return new Row(values);
  }
}
