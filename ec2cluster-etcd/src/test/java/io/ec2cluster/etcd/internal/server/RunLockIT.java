package io.ec2cluster.etcd.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.file.ProcessLock;
import io.ec2cluster.testing.standin.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The lock of {@code etcd run}, asked for within one process and by another. */
@Timeout(120)
class RunLockIT {
  /** Another process: exits with code 0 where the lock is free. */
  static final class Asker {
    private Asker() {}

    public static void main(String[] arguments) {
      System.exit(ProcessLock.tryAcquire(Path.of(arguments[0])).isPresent() ? 0 : 1);
    }
  }

  private static boolean isFreeForOthers(Path file) throws IOException, InterruptedException {
    return new ProcessBuilder(TestJvm.vector(Asker.class, file.toString()))
            .inheritIO()
            .start()
            .waitFor()
        == 0;
  }

  @Test
  void secondAttemptInOneProcessDoesNotReleaseTheLock(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path file = directory.resolve("state/etcd.lock");
    Path detour = Files.createSymbolicLink(directory.resolve("link"), directory.resolve("state"));
    try (ProcessLock first = ProcessLock.tryAcquire(file).orElseThrow()) {
      assertThat(ProcessLock.tryAcquire(file)).isEmpty();
      assertThat(ProcessLock.tryAcquire(detour.resolve("etcd.lock"))).isEmpty();

      assertThat(isFreeForOthers(file)).as("free for another process").isFalse();
      assertThat(first.isOpen()).isTrue();
    }
    assertThat(isFreeForOthers(file)).isTrue();
    ProcessLock.tryAcquire(file).orElseThrow().close();
  }
}
