package io.ec2cluster.internal.plan;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.file.LockFile;
import io.ec2cluster.internal.os.file.ProcessLock;
import io.ec2cluster.internal.os.file.TrustedPath;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.threads.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Ensures that only one operation runs at a time for a node and cluster. It locks a file in the
 * state directory that contains the holder's name. The lock ends with its process, however that
 * ends; a name that is left in the file has no effect. Other threads of this process are locked out
 * too.
 *
 * <p>The file itself is never deleted, because another process may have opened it and be about to
 * lock it.
 */
public final class NodeLock implements AutoCloseable {

  /** The pause between attempts to get the lock. An attempt only opens a file. */
  private static final Duration LOCK_PAUSE = Duration.ofMillis(100);

  /**
   * How long a change that waits at all waits for a task of the agent. Nobody can foresee when one
   * begins, and on a busy machine, as at boot, it takes many seconds.
   */
  private static final Duration TASK_TIMEOUT = Duration.ofMinutes(1);

  private static final String TASK = "the agent's task ";

  private final ProcessLock lock;

  private NodeLock(ProcessLock lock) {
    this.lock = lock;
  }

  /**
   * Takes the lock or refuses, without waiting.
   *
   * @param stateDirectory ec2cluster's own directory on this node; created if it is missing
   * @param operation what the holder does, for the message to others
   * @throws HeldException if another operation holds the lock; the message names it
   * @throws EnvironmentException if the lock file cannot be used
   */
  public static NodeLock acquire(
      Path stateDirectory, String cluster, String instance, String operation, Time time) {
    return acquireAs(stateDirectory, cluster, instance, "'" + operation + "'", time);
  }

  /** Like {@link #acquire}, for a periodic task, which others wait longer for. */
  public static NodeLock acquireForTask(
      Path stateDirectory, String cluster, String instance, String operation, Time time) {
    return acquireAs(stateDirectory, cluster, instance, TASK + "'" + operation + "'", time);
  }

  /** Repeats an attempt to take the lock, until the patience with its holder ends. */
  public static NodeLock await(
      Supplier<NodeLock> attempt, Duration patience, Time time, Consumer<String> progress)
      throws InterruptedException {
    long begun = time.nanos();
    // It never shrinks, or a brief holder right after a slow task would end the wait.
    Duration timeout = Duration.ZERO;
    while (true) {
      try {
        return attempt.get();
      } catch (HeldException held) {
        Duration forHolder =
            held.byTask() && !patience.isZero()
                ? Comparators.max(patience, TASK_TIMEOUT)
                : patience;
        if (forHolder.compareTo(timeout) > 0) {
          timeout = forHolder;
          progress.accept(
              "waits up to %d s: another operation runs on this node: %s"
                  .formatted(timeout.toSeconds(), held.holder()));
        }
        if (time.nanos() - begun >= timeout.toNanos()) {
          throw held;
        }
      }
      time.sleep(LOCK_PAUSE);
    }
  }

  private static NodeLock acquireAs(
      Path stateDirectory, String cluster, String instance, String name, Time time) {
    Path file = fileOf(stateDirectory, cluster, instance);
    Instant since = time.now().truncatedTo(ChronoUnit.SECONDS);
    String holder = "%s in process %s, since %s".formatted(name, Caller.process(), since);
    StringBuilder other = new StringBuilder();
    try {
      return ProcessLock.tryAcquire(file, holder, other::append)
          .map(NodeLock::new)
          .orElseThrow(() -> new HeldException(cluster, instance, other.toString(), file));
    } catch (IOException failure) {
      throw StateFile.failed("use", file, failure);
    }
  }

  /** The real path, so that different paths to the same file use the same lock. */
  private static Path fileOf(Path stateDirectory, String cluster, String instance) {
    Path folder = stateDirectory.resolve("locks");
    try {
      Path real = TrustedPath.resolve(folder);
      LockFile.createFolder(real);
      return real.toRealPath()
          .resolve(FileNames.ofNode(cluster, instance, NodeFile.LOCK.extension()));
    } catch (IOException failure) {
      throw StateFile.failed("use", folder, failure);
    }
  }

  /** The refusal because another operation holds the lock. */
  public static final class HeldException extends RefusedException {
    private static final long serialVersionUID = 1L;

    private final String holder;

    private HeldException(String cluster, String instance, String holder, Path file) {
      super(
          "another operation on cluster '%s' runs on node %s: %s (lock %s). Wait until it ends, or end it; nothing overrides this"
              .formatted(cluster, instance, holder, file));
      this.holder = holder;
    }

    public String holder() {
      return holder;
    }

    /** Whether the holder is a periodic task of the agent. */
    public boolean byTask() {
      return holder.startsWith(TASK);
    }
  }

  /** Releases the lock, even if the thread is interrupted. */
  @Override
  public void close() {
    lock.close();
  }
}
