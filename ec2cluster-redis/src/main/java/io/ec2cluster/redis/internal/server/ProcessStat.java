package io.ec2cluster.redis.internal.server;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What proc(5) says about a process.
 *
 * @param state its state, such as {@code Z} for one that has ended and is not reaped yet
 * @param born when it began, in ticks since the boot
 * @param work a number that grows whenever its main thread has run
 */
record ProcessStat(String state, long born, long work) {
  /** Places in {@code stat}, counted from the field after the name. */
  private static final int USER_TIME = 11;

  private static final int SYSTEM_TIME = 12;
  private static final int START = 19;

  /** Empty if the process is gone. */
  static Optional<ProcessStat> of(long pid) {
    Path thread = Path.of("/proc/" + pid + "/task/" + pid);
    try {
      String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
      List<String> fields = Splitter.on(' ').splitToList(stat.substring(stat.lastIndexOf(')') + 2));
      long ticks = Long.parseLong(fields.get(USER_TIME)) + Long.parseLong(fields.get(SYSTEM_TIME));
      return Optional.of(
          new ProcessStat(
              fields.get(0), Long.parseLong(fields.get(START)), ticks + switches(thread)));
    } catch (IOException ended) {
      return Optional.empty();
    }
  }

  /** A thread that mostly waits for a slow disk uses hardly a tick. */
  private static long switches(Path thread) throws IOException {
    return Files.readAllLines(thread.resolve("status"), StandardCharsets.ISO_8859_1).stream()
        .filter(line -> line.contains("ctxt_switches:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
        .sum();
  }

  boolean hasEnded() {
    return state.equals("Z") || state.equals("X");
  }
}
