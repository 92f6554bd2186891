package io.ec2cluster.internal.os.process;

import com.google.common.base.Splitter;
import io.ec2cluster.internal.os.file.FileAccess;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The processes of this machine, as proc(5) shows them. */
public final class Proc {
  private static final Path PROC = Path.of("/proc");
  private static final int LONGEST = 1 << 16;

  private Proc() {}

  public static boolean isMounted() {
    return Files.isDirectory(PROC);
  }

  /** The ids of all visible processes, in ascending order. Fails if they cannot be listed. */
  public static List<Long> pids() {
    return FileAccess.list(PROC, "[0-9]*").stream()
        .map(entry -> Long.valueOf(entry.getFileName().toString()))
        .sorted()
        .toList();
  }

  /** A file of a process, such as {@code comm}; empty if the process has ended or is hidden. */
  public static String read(long pid, String file) {
    // A stream is used instead of Files.readString, because an interrupt would close its channel.
    try (InputStream in = new FileInputStream(PROC + "/" + pid + "/" + file)) {
      return new String(in.readNBytes(LONGEST), StandardCharsets.UTF_8);
    } catch (IOException ended) {
      return "";
    }
  }

  /** The target of a link, such as {@code cwd}; empty if the process has ended or is hidden. */
  public static Optional<Path> link(long pid, String name) {
    try {
      return Optional.of(Files.readSymbolicLink(PROC.resolve(pid + "/" + name)));
    } catch (IOException ended) {
      return Optional.empty();
    }
  }

  /** What {@link #link} shows for a path that has been deleted. */
  public static Path deleted(Path path) {
    return Path.of(path + " (deleted)");
  }

  /**
   * The fields of a {@code stat} file, from the state on. The name before it may contain spaces.
   */
  public static Optional<List<String>> fields(String stat) {
    return stat.isEmpty()
        ? Optional.empty()
        : Optional.of(Splitter.on(' ').splitToList(stat.substring(stat.lastIndexOf(')') + 2)));
  }

  /** Whether the main thread has ended, and the parent has not waited for the process yet. */
  public static boolean isZombie(long pid) {
    return fields(read(pid, "stat")).filter(stat -> "ZX".contains(stat.get(0))).isPresent();
  }
}
