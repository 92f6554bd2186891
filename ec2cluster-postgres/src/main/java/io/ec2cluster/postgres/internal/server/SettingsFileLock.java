package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;

/**
 * Keeps two writers of our settings file from undoing each other's change. The agent changes the
 * synchronous replicas without the node's lock, so whoever rewrites a running primary's file holds
 * this lock from the reading to the writing, and no longer.
 */
public final class SettingsFileLock {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private SettingsFileLock() {}

  /** Reads the file, and writes it. */
  @FunctionalInterface
  public interface Update {
    void run() throws InterruptedException;
  }

  /** Makes an update while it holds the lock. */
  public static void during(Server server, Update update) throws InterruptedException {
    OperationContext context = server.context();
    NodeLock lock =
        NodeLock.await(
            () ->
                NodeLock.acquire(
                    context.stateDirectory(),
                    context.cluster() + ".settings",
                    server.instanceId(),
                    "write the settings",
                    context.time()),
            PATIENCE,
            context.time(),
            waiting -> {});
    try (lock) {
      update.run();
    }
  }
}
