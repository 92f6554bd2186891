package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.ProcessLock;
import java.nio.file.Path;
import java.util.Optional;

/** Lets one migrate command work at a time. It ends with its process. */
final class CommandLock {
  private final Path file;
  private volatile Optional<ProcessLock> held = Optional.empty();

  CommandLock(Path stateDirectory) {
    this.file = stateDirectory.resolve("migrate.lock");
  }

  void acquire() {
    held = ProcessLock.tryAcquire(file);
    if (held.isEmpty()) {
      throw new RefusedException(
          "another migrate command is running on this node: wait for it or interrupt it");
    }
  }

  void release() {
    held.ifPresent(ProcessLock::close);
  }
}
