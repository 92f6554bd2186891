package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.file.LockFile;
import io.ec2cluster.internal.os.threads.Backoff;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * An exclusive lock for writing to one directory, shared by all threads and processes of the
 * machine. The kernel releases the lock of a dead process. It is held for milliseconds; waiting for
 * it takes at most {@link #LOCK_TIMEOUT}.
 */
final class DirectoryLock {
  static final String FILE = ".lock";
  static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(8);

  // Static, because file locks belong to the whole JVM: a FileLock excludes other processes but not
  // other threads (FileLock, "Platform dependencies"), and closing any channel of the file, even in
  // another thread, releases a POSIX lock. So a thread opens the file only when no other thread of
  // this JVM can hold the lock.
  private static final ConcurrentMap<Path, ReentrantLock> IN_THIS_PROCESS =
      new ConcurrentHashMap<>();

  private final LocalDirectory directory;
  private final Time time;

  DirectoryLock(LocalDirectory directory, Time time) {
    this.directory = directory;
    this.time = time;
  }

  /**
   * Creates the directory if it is missing, and runs an action while holding the lock. Calls must
   * not be nested.
   *
   * @throws DeadlineException if the lock did not become free in time
   * @throws InterruptedOperationException if the thread is interrupted while it waits
   * @throws io.ec2cluster.EnvironmentException if this user may not write to the directory
   */
  <T> T hold(Supplier<T> action) {
    directory.create();
    long end = time.nanos() + LOCK_TIMEOUT.toNanos();
    try {
      ReentrantLock threads =
          IN_THIS_PROCESS.computeIfAbsent(directory.path().toRealPath(), p -> new ReentrantLock());
      acquire(threads, end);
      try {
        return holdAmongProcesses(action, end);
      } finally {
        threads.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(
          "interrupted while waiting for " + lockFile() + "; nothing was changed", e);
    } catch (IOException e) {
      throw LocalDirectory.notWritable(lockFile().toString(), e);
    }
  }

  private void acquire(ReentrantLock threads, long end) throws InterruptedException {
    // The first attempt ignores an interrupt, so that clean-up after an interruption can still
    // release the role.
    boolean held = threads.tryLock();
    while (!held) {
      if (time.nanos() - end >= 0) {
        throw busy("another thread of this process");
      }
      held = threads.tryLock(LONGEST_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private <T> T holdAmongProcesses(Supplier<T> action, long end)
      throws IOException, InterruptedException {
    try (FileChannel channel = LockFile.open(lockFile());
        FileLock lock = acquire(channel, end)) {
      if (!lock.isValid()) {
        throw new IOException("the lock was lost as soon as it was acquired");
      }
      return action.get();
    }
  }

  private FileLock acquire(FileChannel channel, long end) throws IOException, InterruptedException {
    FileLock lock = channel.tryLock();
    for (int attempt = 1; lock == null; attempt++) {
      if (time.nanos() - end >= 0) {
        throw busy("another process");
      }
      time.sleep(Backoff.delay(FIRST_PAUSE, LONGEST_PAUSE, attempt));
      lock = channel.tryLock();
    }
    return lock;
  }

  private DeadlineException busy(String holder) {
    return new DeadlineException(
        ("%s has held %s for %s s, and a change takes milliseconds; nothing was changed. See "
                + "whether it is stopped ('fuser %s' shows it), then run again")
            .formatted(holder, lockFile(), LOCK_TIMEOUT.toSeconds(), lockFile()));
  }

  private Path lockFile() {
    return directory.file(FILE);
  }
}
