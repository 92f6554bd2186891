package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.host.LogTail;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;

/**
 * What the server logged while it started: the end of its start-up log, or of the file where its
 * log collector continued. The server names that file in {@code current_logfiles}, wherever it is
 * (documentation, "Database File Layout").
 */
public final class ServerLog {
  /** An error is followed by its whole statement. */
  private static final int LATEST_BYTES = 1 << 20;

  /** A line may have been half written. */
  private static final int OVERLAP_BYTES = 2048;

  private final PostgresLayout layout;
  private Optional<Path> lastFile = Optional.empty();
  private long lastSize;
  private long begin;
  private Optional<FileTime> named = Optional.empty();

  public ServerLog(PostgresLayout layout) {
    this.layout = layout;
  }

  /** What the log holds by now belongs to earlier starts. */
  void begin() {
    begin = LogTail.size(layout.logFile());
    named = lastNamed();
  }

  /**
   * The last lines since {@link #begin()}, ready to append to a message; empty if there are none.
   */
  public String logTail() {
    Optional<Path> collected = lastNamed().equals(named) ? Optional.empty() : collected();
    Path file = collected.orElse(layout.logFile());
    return LogTail.lastWords(file, LogTail.text(file, collected.isPresent() ? 0 : begin).strip());
  }

  /** What the running server has logged since this was last asked; at first, the end of its log. */
  String newText() {
    Path file = collected().orElse(layout.logFile());
    long size = LogTail.size(file);
    long from = lastFile.equals(Optional.of(file)) && lastSize <= size ? lastSize : 0;
    lastFile = Optional.of(file);
    lastSize = size;
    return LogTail.text(file, Math.max(0, from - OVERLAP_BYTES), LATEST_BYTES);
  }

  private Path names() {
    return layout.dataDirectory().resolve("current_logfiles");
  }

  private Optional<FileTime> lastNamed() {
    Path file = names();
    return Files.exists(file)
        ? Optional.of(FileAccess.get("inspecting", file, () -> Files.getLastModifiedTime(file)))
        : Optional.empty();
  }

  /**
   * The first line names the log of stderr, the others those of {@code csvlog} and {@code jsonlog}.
   */
  private Optional<Path> collected() {
    UserRights rights = UserRights.of(Machine.current(), layout.user());
    return OwnedFiles.read(names())
        .lines()
        .map(line -> layout.dataDirectory().resolve(line.substring(line.indexOf(' ') + 1)))
        .flatMap(file -> rights.findReadable(file).stream())
        .filter(Files::isRegularFile)
        .findFirst();
  }
}
