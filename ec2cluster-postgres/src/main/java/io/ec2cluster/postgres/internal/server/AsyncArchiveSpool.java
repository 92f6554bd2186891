package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Splitter;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * What pgBackRest's asynchronous archiving leaves behind. Its processes outlive the server (source,
 * {@code forkDetach}), and would archive whatever has a WAL file's name after a rewind. Its notes
 * of archived files know only their names, which new data may use again.
 *
 * @param folder the {@code spool-path}
 */
public record AsyncArchiveSpool(Server server, Path folder) {
  /** Kills the processes and deletes the notes, once no server uses them. */
  public void clear() throws InterruptedException {
    if (!Files.exists(folder)) {
      return;
    }
    TimeLimit limit = TimeLimit.of(server.context().time(), Duration.ofSeconds(10), "");
    for (List<Long> pids = processes(); !pids.isEmpty(); pids = processes()) {
      if (limit.isOver()) {
        throw new EnvironmentException(
            "pgBackRest's processes %s do not end: see what they wait for (ps -o stat,wchan), then run this again"
                .formatted(pids));
      }
      pids.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      limit.time().sleep(Duration.ofMillis(10));
    }
    OwnedFiles.deleteTree(folder.resolve("archive"));
  }

  private List<Long> processes() {
    return Proc.isMounted() ? Proc.pids().stream().filter(this::isWorker).toList() : List.of();
  }

  /** A worker has the options of the command line that has started it. */
  private boolean isWorker(long pid) {
    if (!Proc.read(pid, "comm").startsWith(ArchiveCommands.PROGRAM)) {
      return false;
    }
    List<String> words = Splitter.on('\0').splitToList(Proc.read(pid, "cmdline"));
    return (words.contains("--spool-path=" + folder)
            || words.contains("--config=" + folder.resolve(ArchiveCommands.FILE)))
        && words.stream().anyMatch(word -> word.matches("archive-(get|push):(async|local)"))
        && server.files().rights().maySignal(pid);
  }
}
