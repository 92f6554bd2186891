package io.ec2cluster.internal.os.objects;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.file.LockFile;
import io.ec2cluster.internal.os.file.TextFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;

/**
 * Texts as the files of a folder, which has to exist: it may be a volume that is not mounted.
 *
 * @param secret whether only the owner and the group of the folder may read what is written
 */
public record FolderObjects(Path folder, boolean secret) implements TextObjects {
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final int ATTEMPTS = 500;

  /** A file's lock belongs to the whole JVM ({@link java.nio.channels.FileLock}). */
  private static final Object IN_THIS_PROCESS = new Object();

  public FolderObjects(Path folder) {
    this(folder, false);
  }

  @Override
  public FolderObjects confidential(boolean isSecret) {
    return new FolderObjects(folder, isSecret);
  }

  @Override
  public Optional<Found> read(String name) {
    try {
      Optional<String> text = new AtomicFile(folder.resolve(name)).find();
      if (text.isEmpty() && !Files.isDirectory(folder)) {
        throw new EnvironmentException("there is no folder " + folder + ": create or mount it");
      }
      return text.map(found -> new Found(found, found));
    } catch (IOException unreadable) {
      throw failed("read", name, unreadable);
    }
  }

  @Override
  public Optional<Found> write(String name, Optional<Found> seen, String text) {
    Path file = folder.resolve(name);
    synchronized (IN_THIS_PROCESS) {
      try (FileChannel lock = LockFile.open(folder.resolve(".writing"))) {
        acquire(lock);
        if (!read(name).equals(seen)) {
          return Optional.empty();
        }
        Files.createDirectories(file.resolveSibling(""));
        if (secret) {
          new AtomicFile(file).write(text, this::restrict);
        } else {
          new AtomicFile(file).write(text, AtomicFile.WORLD_READABLE);
        }
        return Optional.of(new Found(text, text));
      } catch (IOException unwritable) {
        throw failed("write", name, unwritable);
      }
    }
  }

  private void restrict(PosixFileAttributeView file) throws IOException {
    PosixFileAttributes ofFolder = Files.readAttributes(folder, PosixFileAttributes.class);
    file.setPermissions(PosixFilePermissions.fromString("rw-------"));
    try {
      file.setGroup(ofFolder.group());
      file.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
      file.setOwner(ofFolder.owner());
    } catch (FileSystemException notRoot) {
      // Only root gives a file away, or to a group that it is not in (chown(2)).
    }
  }

  /** Closing the channel releases it. */
  private static void acquire(FileChannel lock) throws IOException {
    for (int attempt = 1; lock.tryLock() == null; attempt++) {
      if (attempt == ATTEMPTS) {
        throw new IOException("another process has locked the folder for 5 s");
      }
      Uninterruptibles.sleepUninterruptibly(PAUSE);
    }
  }

  private EnvironmentException failed(String act, String name, IOException failure) {
    return new EnvironmentException(
        "cannot %s %s: %s".formatted(act, folder.resolve(name), TextFile.reason(failure)), failure);
  }
}
