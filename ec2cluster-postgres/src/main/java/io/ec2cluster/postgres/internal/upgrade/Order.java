package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.internal.os.text.QueryString;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What an upgrade asks of another member's agent.
 *
 * @param version the one to check or prepare; the other tasks go by the role record
 */
record Order(Task task, int version, Optional<Path> binDirectory) {
  enum Task {
    /** Make the {@link Preconditions}' checks. */
    CHECK,
    /** Note where the programs of both versions are. */
    PREPARE,
    /** Stop a replica that has another version than the cluster. */
    RETIRE,
    /** Get the cluster's version, and a fresh copy. */
    FOLLOW,
    /** Stop the primary and release its role, for the way back. */
    RESIGN
  }

  Order(Task task) {
    this(task, 0, Optional.empty());
  }

  String text() {
    return QueryString.text(
        Map.of(
            "task",
            task.name(),
            "version",
            Integer.toString(version),
            "bin",
            binDirectory.map(Path::toString).orElse("")));
  }

  static Order parse(String text) {
    Map<String, String> fields = QueryString.parse(text);
    return new Order(
        Task.valueOf(fields.getOrDefault("task", "")),
        (int) QueryString.number(fields, "version"),
        Optional.ofNullable(fields.get("bin")).filter(bin -> !bin.isEmpty()).map(Path::of));
  }
}
