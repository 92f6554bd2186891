package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.redis.internal.server.Server;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds out from the log that the stopped server cannot load the files that it has now. */
final class UnloadableFiles {
  /** What the server says before it gives up (aof.c, rdb.c, module.c and server.c). */
  private static final Pattern FAILURE =
      Pattern.compile(
          String.join(
              "|",
              "reading the append only file",
              "AOF loading aborted",
              "truncated file is not the last",
              "AOF MANIFEST FILE ERROR",
              "Fatal error loading the DB",
              "loading DB\\. Unrecoverable",
              "Internal error in RDB reading",
              "module data I can't load",
              "Can't load module from"));

  private static final Pattern LATER_RUN =
      Pattern.compile(" is starting |Ready to accept|ready to accept");

  private UnloadableFiles() {}

  /** The server's own words; empty if its files were changed since, as by a repair. */
  static Optional<String> find(Server server) {
    Instant logged = Instant.ofEpochMilli(server.layout().logFile().toFile().lastModified());
    return server.isRunning() || logged.isBefore(server.persistence().lastWrite())
        ? Optional.empty()
        : inLastRun(server.logText(0));
  }

  static Optional<String> inLastRun(String log) {
    List<String> lines = log.lines().toList();
    return lines.reversed().stream()
        .takeWhile(line -> !LATER_RUN.matcher(line).find())
        .filter(line -> FAILURE.matcher(line).find())
        .findFirst()
        .map(line -> line.substring(line.indexOf(" # ") + 1).replaceFirst("^# ", ""));
  }
}
