package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Lets one migrate command work at a time. It ends with its process. */
final class CommandLock {
  private final Path directory;
  private final Path file;
  private volatile Optional<FileChannel> held = Optional.empty();

  CommandLock(Path stateDirectory) {
    this.directory = stateDirectory;
    this.file = stateDirectory.resolve("migrate.lock");
  }

  void acquire() {
    try {
      Files.createDirectories(directory);
      FileChannel channel = OwnedFiles.openLock(file);
      held = Optional.of(channel);
      if (channel.tryLock() == null) {
        throw new OverlappingFileLockException();
      }
    } catch (OverlappingFileLockException taken) {
      throw new RefusedException(
          "another migrate command is running on this node: wait for it or interrupt it", taken);
    } catch (IOException failure) {
      throw OwnedFiles.failed("locking", file, failure);
    }
  }

  void release() {
    try {
      if (held.isPresent()) {
        held.get().close();
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("unlocking", file, failure);
    }
  }
}
