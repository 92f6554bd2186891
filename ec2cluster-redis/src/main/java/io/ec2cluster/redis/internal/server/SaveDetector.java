package io.ec2cluster.redis.internal.server;

import io.ec2cluster.internal.os.threads.Interruptible;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/**
 * Distinguishes a server that saves from one that hangs. During {@code SAVE}, and before it ends, a
 * server answers nobody and writes {@code temp-PID.rdb} (rdb.c, {@code rdbSave}). A frozen one, or
 * one whose disk has stalled, may have that file too, but does not run.
 */
public final class SaveDetector {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long a slow disk may hold up one write. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(1);

  private final Server server;

  public SaveDetector(Server server) {
    this.server = server;
  }

  /** The server's process, if it has begun to save. */
  Optional<Long> process() {
    return server.processes().all().stream()
        .filter(pid -> Files.exists(server.layout().directory().resolve("temp-" + pid + ".rdb")))
        .filter(pid -> !ServerProcesses.isForked(pid))
        .findFirst();
  }

  /** Whether the server saves, and gets on with it. */
  public boolean makesProgress() {
    Optional<Long> pid = process();
    return pid.isPresent() && Interruptible.ask(() -> isBusy(pid.get()));
  }

  private boolean isBusy(long pid) throws InterruptedException {
    Optional<Long> before = ProcessStat.of(pid).map(ProcessStat::work);
    for (long left = PROGRESS_TIMEOUT.dividedBy(POLL_INTERVAL); left > 0; left--) {
      server.context().time().sleep(POLL_INTERVAL);
      if (!ProcessStat.of(pid).map(ProcessStat::work).equals(before)) {
        return true;
      }
    }
    return false;
  }
}
