package io.ec2cluster.internal.os.inspections;

import com.google.common.base.Splitter;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.os.process.Proc;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Finds out which processes listen on a TCP port of this machine, from the kernel's tables
 * (proc(5), {@code /proc/net/tcp}). It opens no connection.
 *
 * @param port the port
 * @param free whether nothing listens on it, on any address
 * @param processes the listening processes that this user can see; there can be several, on
 *     different addresses
 */
public record ListeningPort(int port, boolean free, List<Long> processes) {
  private static final Path PROC = Path.of("/proc");
  private static final List<String> TABLES = List.of("net/tcp", "net/tcp6");
  private static final String LISTENING = "0A";

  /** The columns of the table: address and port, state, inode. */
  private static final int LOCAL = 1;

  private static final int STATE = 3;
  private static final int INODE = 9;

  /** Copies the list. */
  public ListeningPort {
    processes = List.copyOf(processes);
  }

  /**
   * Examines a port.
   *
   * @throws IOException if the kernel's tables cannot be read
   */
  public static ListeningPort at(int port) throws IOException {
    List<String> sockets = new ArrayList<>();
    for (String table : TABLES) {
      if (Files.exists(PROC.resolve(table))) {
        sockets.addAll(sockets(Files.readAllLines(PROC.resolve(table)), port));
      }
    }
    return new ListeningPort(
        port, sockets.isEmpty(), sockets.isEmpty() ? List.of() : owners(sockets));
  }

  /**
   * An inspection of an engine's port.
   *
   * @param subject the subject of the inspection
   * @param setting the setting that chooses the port
   * @param own the engine's own processes; empty if it is not running
   */
  public static Inspection inspection(
      String subject, String setting, IntSupplier port, Supplier<List<Long>> own) {
    return new Inspection(
        subject,
        "set " + setting + " to a port that is free",
        () -> {
          try {
            return at(port.getAsInt()).findingFor(own.get(), setting);
          } catch (IOException untold) {
            return Finding.notChecked("cannot find out who listens: " + untold);
          }
        });
  }

  /** One of the listening processes, if this user can see any. */
  public Optional<Long> process() {
    return processes.stream().findFirst();
  }

  /** The finding for an engine with these processes. */
  Finding findingFor(List<Long> own, String setting) {
    if (free) {
      return Finding.ok(
          port
              + " is free"
              + (own.isEmpty() ? "" : ", although the server runs: it may use another port"));
    }
    // Nodes that share a machine use the same port on different addresses.
    Optional<Long> engine = processes.stream().filter(pid -> isOf(pid, own)).findFirst();
    boolean ours = processes.isEmpty() ? !own.isEmpty() : engine.isPresent();
    String who =
        engine
            .or(this::process)
            .map(ListeningPort::described)
            .orElse("a process that this user cannot see");
    return ours
        ? Finding.ok("the server listens on port " + port + ": " + who)
        : Finding.problem(
            "another program listens on port " + port + ": " + who,
            "stop it, or set " + setting + " to a free port");
  }

  private static boolean isOf(long pid, List<Long> own) {
    return own.contains(pid)
        || ProcessHandle.of(pid)
            .flatMap(ProcessHandle::parent)
            .filter(parent -> own.contains(parent.pid()))
            .isPresent();
  }

  /** The inodes of the sockets that listen on a port. */
  static List<String> sockets(List<String> table, int port) {
    String end = ":%04X".formatted(port);
    return table.stream()
        .map(line -> Splitter.on(' ').omitEmptyStrings().splitToList(line))
        .filter(row -> row.size() > INODE)
        .filter(row -> row.get(STATE).equals(LISTENING) && row.get(LOCAL).endsWith(end))
        .map(row -> row.get(INODE))
        .toList();
  }

  private static List<Long> owners(List<String> inodes) {
    List<String> wanted = inodes.stream().map(inode -> "socket:[" + inode + "]").toList();
    return Proc.pids().stream().filter(pid -> holds(PROC.resolve(pid + "/fd"), wanted)).toList();
  }

  private static boolean holds(Path descriptors, List<String> wanted) {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(descriptors)) {
      for (Path descriptor : all) {
        if (wanted.contains(Files.readSymbolicLink(descriptor).toString())) {
          return true;
        }
      }
    } catch (IOException | DirectoryIteratorException endedOrHidden) {
      return false;
    }
    return false;
  }

  private static String described(long pid) {
    String name = Proc.read(pid, "comm").strip();
    return (name.isEmpty() ? "" : name + ", ") + "process " + pid;
  }
}
