package io.ec2cluster.internal.os.text;

import java.util.List;

/** The notes of a report are plain texts, also in JSON. A prefix marks the warnings among them. */
public final class Warnings {
  private static final String PREFIX = "warning: ";

  private Warnings() {}

  public static String of(String text) {
    return PREFIX + text;
  }

  public static List<String> among(List<String> notes) {
    return notes.stream().filter(note -> note.startsWith(PREFIX)).toList();
  }
}
