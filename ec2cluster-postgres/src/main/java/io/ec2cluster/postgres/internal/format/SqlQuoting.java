package io.ec2cluster.postgres.internal.format;

import java.util.Collection;
import java.util.stream.Collectors;

/** Names and values as they are written in SQL. psql leaves both forms as they are. */
public final class SqlQuoting {
  private SqlQuoting() {}

  public static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** standard_conforming_strings may be off, so a backslash needs the E form. */
  public static String literal(String text) {
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
  }

  /** Texts as an SQL array. */
  public static String array(Collection<String> texts) {
    return texts.stream()
        .map(SqlQuoting::literal)
        .collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
  }
}
