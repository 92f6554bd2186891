package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.primary.failover.Watchdog;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import java.util.List;
import java.util.Optional;

/** Keeps this node's {@link Watchdog} running. Thread-safe. */
final class WatchdogSupervisor {
  private static final String WATCHDOG = "watchdog";

  private final ManagedEngine engine;
  private final WriteLeaseFile writeLease;
  private final AgentLog log;
  private Optional<Watchdog> watchdog = Optional.empty();

  WatchdogSupervisor(ManagedEngine engine, WriteLeaseFile writeLease, AgentLog log) {
    this.engine = engine;
    this.writeLease = writeLease;
    this.log = log;
  }

  /**
   * Starts the watchdog if need be, and returns whether it runs. Nobody may take over without it.
   */
  synchronized boolean ensureRunning() {
    if (writeLease.isRetired()) {
      return false;
    }
    if (watchdog.isEmpty()) {
      List<String> kill = engine.node().killCommand();
      if (kill.isEmpty()) {
        log.warn(
            WATCHDOG,
            "the engine %s has no command that kills its server, so no replica may take over from this node"
                .formatted(engine.id()));
        return false;
      }
      watchdog = Optional.of(new Watchdog(writeLease, kill));
    }
    try {
      watchdog.get().start();
      log.clearWarning(WATCHDOG);
      return true;
    } catch (EnvironmentException notStarted) {
      log.warn(WATCHDOG, String.valueOf(notStarted.getMessage()));
      return false;
    }
  }

  boolean isRetired() {
    return writeLease.isRetired();
  }

  synchronized void end() {
    watchdog.ifPresent(Watchdog::end);
  }
}
