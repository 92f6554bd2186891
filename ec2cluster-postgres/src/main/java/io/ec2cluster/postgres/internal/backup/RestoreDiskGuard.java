package io.ec2cluster.postgres.internal.backup;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.TrialWrite;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Ends a restore's work before it fills a disk. How much room that work needs is not known in
 * advance: the WAL may add any amount to a backup, and the application writes meanwhile.
 */
final class RestoreDiskGuard {
  private static final long GIB = 1L << 30;
  private static final long INTERVAL_MILLIS = 20;

  /** Something that can be interrupted. */
  interface Work {
    void run() throws InterruptedException;
  }

  private final List<Path> folders;
  private final Work stop;
  private volatile Optional<String> shortage = Optional.empty();

  /**
   * Creates a guard for the disks of these folders.
   *
   * @param stop makes the work fail. It is called on another thread, again and again
   */
  RestoreDiskGuard(List<Path> folders, Work stop) {
    this.folders = folders.stream().map(TrialWrite::nearest).toList();
    this.stop = stop;
  }

  /** A twentieth of the disk, between 1 and 10 GiB; on a tiny disk a fifth. */
  private static long reserve(long size) {
    return Math.min(size / 5, Longs.constrainToRange(size / 20, GIB, 10 * GIB));
  }

  void run(Work work) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    Thread watcher = DaemonThreads.start("disk-guard", () -> watch(done));
    try {
      work.run();
    } catch (Ec2ClusterException failed) {
      throw shortage.isPresent() ? new RefusedException(shortage.get()) : failed;
    } finally {
      done.countDown();
      Uninterruptibles.joinUninterruptibly(watcher);
    }
  }

  private void watch(CountDownLatch done) {
    while (!Uninterruptibles.awaitUninterruptibly(done, INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
      shortage = shortage.or(this::findShortage);
      try {
        if (shortage.isPresent()) {
          stop.run();
        }
      } catch (EnvironmentException notYet) {
        // The next round tries again.
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private Optional<String> findShortage() {
    for (Path folder : folders) {
      File disk = folder.toFile();
      long reserve = reserve(disk.getTotalSpace());
      if (disk.getUsableSpace() < reserve) {
        return Optional.of(
            "the restore was ended before it filled the disk of %s, where %d MB have to stay free. Make room or enlarge the disk, or restore with --into on another one. A restore of the cluster needs no second copy with --discard"
                .formatted(folder, reserve / 1_000_000));
      }
    }
    return Optional.empty();
  }
}
