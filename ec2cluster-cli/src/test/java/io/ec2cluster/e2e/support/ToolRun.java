package io.ec2cluster.e2e.support;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A command that was started. */
public record ToolRun(Process process, Path output, Path errors) {
  static final long TIMEOUT_SECONDS = 180;
  private static final long PAUSE_NANOS = 20_000_000;

  /** Waits for its end. */
  public ToolResult await() {
    try {
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new AssertionError("did not end: " + result(-1));
      }
      return result(process.exitValue());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Waits until it has said something on standard error. */
  public ToolRun awaitOutput(String message) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      // Asked first: what a process says at its end is read after it.
      boolean goesOn = process.isAlive() && System.nanoTime() - end < 0;
      ToolResult result = result(-1);
      if (result.errors().contains(message)) {
        return this;
      }
      if (!goesOn) {
        throw new AssertionError("did not say '" + message + "': " + result);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private ToolResult result(int exitCode) {
    return new OutputFiles(output, errors).result(exitCode);
  }
}
