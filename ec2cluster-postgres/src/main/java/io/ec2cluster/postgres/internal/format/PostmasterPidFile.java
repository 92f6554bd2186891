package io.ec2cluster.postgres.internal.format;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Optional;

/**
 * {@code postmaster.pid}. A running server keeps its process id, port, socket directory and first
 * listen address in this file, each on its own line (source, {@code utils/pidfile.h}).
 *
 * @param pid the process id
 * @param port the port
 * @param socketDirectory where its Unix socket is; absent if it has none
 * @param listenAddress the first address at which it could listen; absent if there is none
 * @param status its state: {@code starting}, {@code ready}, {@code standby}, {@code stopping}
 */
public record PostmasterPidFile(
    long pid,
    int port,
    Optional<String> socketDirectory,
    Optional<String> listenAddress,
    String status) {

  /** Parses the file's text; empty if it is not complete yet. */
  public static Optional<PostmasterPidFile> parse(String text) {
    List<String> lines = Splitter.on('\n').trimResults().splitToList(text);
    Long pid = Longs.tryParse(lines.get(0));
    if (pid == null) {
      return Optional.empty();
    }
    Integer port = Ints.tryParse(line(lines, 3));
    return Optional.of(
        new PostmasterPidFile(
            pid,
            port == null ? 0 : port,
            Optional.of(line(lines, 4)).filter(value -> !value.isEmpty()),
            Optional.of(line(lines, 5)).filter(value -> !value.isEmpty()),
            line(lines, 7)));
  }

  /**
   * Whether the server is up, so neither starting nor stopping. A server that accepts no more
   * connections is still up. A hot standby is {@code ready} like a primary; {@code standby} is one
   * without readers (source, {@code process_pm_pmsignal}).
   */
  public boolean isUp() {
    return status.equals("ready") || status.equals("standby");
  }

  /**
   * Whether it has only just been started. It notes its socket before its first status (source,
   * {@code PostmasterMain}), so a server that has a status and no socket will never have one.
   */
  public boolean isBeforeListening() {
    return socketDirectory.isEmpty() && status.isEmpty();
  }

  /** Whether it has been told to shut down. */
  public boolean isStopping() {
    return status.equals("stopping");
  }

  private static String line(List<String> lines, int index) {
    return index < lines.size() ? lines.get(index) : "";
  }
}
