package io.ec2cluster.postgres.internal.orders;

import com.google.common.base.Enums;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.postgres.internal.format.Lsn;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What an upgrade asks of another member's agent.
 *
 * @param version the one to check, prepare or fetch; the other tasks go by the role record
 * @param checkpoint the primary's checkpoint that the replica has to reach
 * @param fingerprint that of the key with which the primary serves its catalogs
 */
public record Order(
    Task task, int version, Optional<Path> binDirectory, Lsn checkpoint, String fingerprint) {
  public enum Task {
    /** Make the checks that precede an upgrade. */
    CHECK,
    /** Note where the programs of both versions are. */
    PREPARE,
    /** Replay up to a checkpoint, and write the data to disk, while the primary still serves. */
    CATCH_UP,
    /** Do the same for the primary's last checkpoint, and fetch the new catalogs. */
    FETCH,
    /** Link the files to those catalogs, and stream from the primary before that is published. */
    JOIN,
    /** Stop a replica that has another version than the cluster. */
    RETIRE,
    /** Get the cluster's version, if need be by a fresh copy, and tidy up. */
    FOLLOW,
    /** Stop the primary and release its role, for the way back. */
    RESIGN
  }

  public Order(Task task) {
    this(task, 0, Optional.empty());
  }

  public Order(Task task, int version, Optional<Path> binDirectory) {
    this(task, version, binDirectory, new Lsn(0), "");
  }

  public static Order catchUp(Lsn checkpoint) {
    return new Order(Task.CATCH_UP, 0, Optional.empty(), checkpoint, "");
  }

  public static Order fetch(int version, Lsn checkpoint, String fingerprint) {
    return new Order(Task.FETCH, version, Optional.empty(), checkpoint, fingerprint);
  }

  public String text() {
    return QueryString.text(
        Map.of(
            "task", task.name(),
            "version", Integer.toString(version),
            "bin", binDirectory.map(Path::toString).orElse(""),
            "checkpoint", Long.toString(checkpoint.position()),
            "fingerprint", fingerprint));
  }

  public static Order parse(String text) {
    Map<String, String> fields = QueryString.parse(text);
    return new Order(
        taskOf(text)
            .orElseThrow(() ->
                new UsageException(
                    "its agent does not know this part of an upgrade: give every node the same release of ec2cluster, and restart the agents")),
        (int) QueryString.number(fields, "version"),
        Optional.ofNullable(fields.get("bin")).filter(bin -> !bin.isEmpty()).map(Path::of),
        new Lsn(QueryString.number(fields, "checkpoint")),
        fields.getOrDefault("fingerprint", ""));
  }

  /** Empty for a task of a later release. */
  public static Optional<Task> taskOf(String text) {
    return Enums.getIfPresent(Task.class, QueryString.parse(text).getOrDefault("task", ""))
        .toJavaUtil();
  }
}
