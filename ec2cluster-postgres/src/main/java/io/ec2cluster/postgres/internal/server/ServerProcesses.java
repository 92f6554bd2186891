package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.os.file.FileCache;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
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
  private static final List<String> NAMES = List.of("postgres", "postmaster");

  private static final boolean HAS_PROC = Proc.isMounted();
  private static final FileCache<Optional<PostmasterPidFile>> PID_FILES =
      new FileCache<>(file -> PostmasterPidFile.parse(OwnedFiles.read(file)));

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
    for (long pid : HAS_PROC ? Proc.pids() : List.<Long>of()) {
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
    return Proc.read(pid, "stat").contains(") T ");
  }

  private static String commandLine(long pid) {
    return Proc.read(pid, "cmdline").replace('\0', ' ').strip();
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
    return NAMES.contains(Proc.read(pid, "comm").strip());
  }

  /** Empty if this process may not see the other's working directory. */
  private Optional<Boolean> worksHere(long pid) {
    return Proc.link(pid, "cwd").map(dataDirectory::equals);
  }
}
