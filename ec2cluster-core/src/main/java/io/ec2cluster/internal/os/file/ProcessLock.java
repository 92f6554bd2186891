package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * An exclusive lock on a file, among all processes and the threads of this one. The lock ends with
 * its process, however that ends. The file contains the holder's name.
 */
public final class ProcessLock implements AutoCloseable {
  /**
   * The locked files with their holders in this process. Static, because POSIX record locks belong
   * to the whole process: closing <em>any</em> channel of the file releases its lock (fcntl(2)), so
   * a second thread must not even open the file.
   */
  private static final Map<Path, String> HELD = new ConcurrentHashMap<>();

  private static final int LONGEST_HOLDER = 1024;

  private final Path file;
  private final FileChannel channel;

  private ProcessLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** Takes a lock that several users share, and creates its folder. Empty if the lock is held. */
  public static Optional<ProcessLock> tryAcquire(Path file) {
    try {
      Path folder = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
      return tryAcquire(folder.toRealPath().resolve(file.getFileName()), "", other -> {});
    } catch (IOException failure) {
      throw FileAccess.failed("locking", file, failure);
    }
  }

  /**
   * Takes the lock without waiting; empty if the lock is held.
   *
   * @param file a real path, so that different paths to the same file use the same lock
   * @param heldBy receives the name of the present holder
   */
  public static Optional<ProcessLock> tryAcquire(Path file, String holder, Consumer<String> heldBy)
      throws IOException {
    String other = HELD.putIfAbsent(file, holder);
    if (other != null) {
      heldBy.accept(other);
      return Optional.empty();
    }
    Optional<ProcessLock> lock = Optional.empty();
    boolean interrupted = Thread.interrupted();
    try {
      lock = lock(file, holder, heldBy);
      return lock;
    } finally {
      if (lock.isEmpty()) {
        HELD.remove(file);
      }
      restore(interrupted);
    }
  }

  private static Optional<ProcessLock> lock(Path file, String holder, Consumer<String> heldBy)
      throws IOException {
    FileChannel channel = LockFile.open(file);
    boolean held = false;
    try {
      if (channel.tryLock() != null) {
        sign(channel, holder);
        held = true;
        return Optional.of(new ProcessLock(file, channel));
      }
      heldBy.accept(holderIn(channel));
      return Optional.empty();
    } finally {
      if (!held) {
        channel.close();
      }
    }
  }

  /** The name serves only messages, so a full disk does not keep anybody from the lock. */
  private static void sign(FileChannel channel, String holder) throws IOException {
    channel.truncate(0);
    ByteBuffer text = ByteBuffer.wrap(holder.getBytes(StandardCharsets.UTF_8));
    try {
      while (text.hasRemaining()) {
        channel.write(text, text.position());
      }
    } catch (IOException noRoom) {
      channel.truncate(0);
    }
  }

  private static String holderIn(FileChannel channel) throws IOException {
    ByteBuffer text = ByteBuffer.allocate(LONGEST_HOLDER);
    channel.read(text, 0);
    String holder = StandardCharsets.UTF_8.decode(text.flip()).toString();
    return holder.isBlank() ? "another process, which has not written its name yet" : holder;
  }

  /**
   * Sets the interrupt flag again. It is cleared while the lock is taken or released, because an
   * interrupted thread cannot use a channel. Neither operation blocks.
   */
  private static void restore(boolean interrupted) {
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  public boolean isOpen() {
    return channel.isOpen();
  }

  /** Releases the lock, even if the thread is interrupted. A second call does nothing. */
  @Override
  public void close() {
    if (!isOpen()) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try (channel) {
      channel.truncate(0);
    } catch (IOException failure) {
      throw FileAccess.failed("unlocking", file, failure);
    } finally {
      HELD.remove(file);
      restore(interrupted);
    }
  }
}
