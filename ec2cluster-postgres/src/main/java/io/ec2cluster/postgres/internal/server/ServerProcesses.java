package io.ec2cluster.postgres.internal.server;

import com.google.common.primitives.Longs;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.postgres.internal.format.FileCache;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The processes of the server of one data directory. The postmaster and every backend have the data
 * directory as their working directory. So proc(5) also shows backends whose postmaster was killed,
 * which may still acknowledge a commit.
 */
public final class ServerProcesses {
  private static final Path PROC = Path.of("/proc");
  private static final List<String> NAMES = List.of("postgres", "postmaster");

  private static final int LONGEST = 1024;
  private static final boolean HAS_PROC = Files.isDirectory(PROC);
  private static final FileCache<Optional<PostmasterPidFile>> PID_FILES =
      new FileCache<>(PostmasterPidFile::parse);

  private final Path dataDirectory;

  public ServerProcesses(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
  }

  /**
   * The content of postmaster.pid, if the process that it names is a living server of this data. A
   * killed one keeps its id while the kernel frees its memory, and until its parent has waited for
   * it. Its command line is empty then (proc(5), /proc/pid/cmdline).
   */
  public Optional<PostmasterPidFile> postmaster() {
    return recorded().filter(file -> !HAS_PROC || !commandLine(file.pid()).isEmpty());
  }

  private Optional<PostmasterPidFile> recorded() {
    return PID_FILES
        .read(dataDirectory.resolve("postmaster.pid"))
        .filter(file -> isServer(file.pid()));
  }

  /**
   * Every process of the server, including the postmaster. An empty list proves that the server is
   * stopped.
   */
  public List<Long> all() {
    List<Long> pids = new ArrayList<>();
    recorded().ifPresent(file -> pids.add(file.pid()));
    for (long pid : processes()) {
      if (!pids.contains(pid) && isPostgres(pid) && worksHere(pid).orElse(false)) {
        pids.add(pid);
      }
    }
    return List.copyOf(pids);
  }

  /** Whether {@link #all} is not empty. That takes long on a machine with many processes. */
  public boolean any() {
    return recorded().isPresent() || !all().isEmpty();
  }

  /** Whether a signal has stopped a process: its state is T (proc(5), /proc/pid/stat). */
  boolean isFrozen(long pid) {
    return read(pid, "stat").contains(") T ");
  }

  private static String commandLine(long pid) {
    return read(pid, "cmdline").replace('\0', ' ').strip();
  }

  private static String read(long pid, String file) {
    try (InputStream in = new FileInputStream(PROC + "/" + pid + "/" + file)) {
      return new String(in.readNBytes(LONGEST), StandardCharsets.UTF_8);
    } catch (IOException ended) {
      return "";
    }
  }

  /** The command that kills all of them. */
  public List<String> killCommand() {
    return ServerKill.command(dataDirectory, NAMES);
  }

  /**
   * What the processes say that they do, where this is visible. The server shows in their titles
   * how far a replica or the archive is (documentation, {@code update_process_title}).
   */
  Map<Long, String> activities() {
    Map<Long, String> acts = new LinkedHashMap<>();
    all().forEach(pid -> acts.put(pid, commandLine(pid)));
    acts.values().removeIf(String::isEmpty);
    return acts;
  }

  /** The process id may belong to another program by now, so its name and directory are checked. */
  private boolean isServer(long pid) {
    return HAS_PROC
        ? isPostgres(pid) && worksHere(pid).orElse(true)
        : ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }

  private static boolean isPostgres(long pid) {
    return NAMES.contains(read(pid, "comm").strip());
  }

  /** Empty if this process may not see the other's working directory. */
  private Optional<Boolean> worksHere(long pid) {
    try {
      Path directory = Files.readSymbolicLink(PROC.resolve(pid + "/cwd"));
      return Optional.of(directory.equals(dataDirectory));
    } catch (IOException hidden) {
      return Optional.empty();
    }
  }

  private static List<Long> processes() {
    List<Long> pids = new ArrayList<>();
    if (!HAS_PROC) {
      return pids;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
      for (Path entry : entries) {
        Optional.ofNullable(Longs.tryParse(entry.getFileName().toString())).ifPresent(pids::add);
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("listing", PROC, failure);
    }
    return pids;
  }
}
