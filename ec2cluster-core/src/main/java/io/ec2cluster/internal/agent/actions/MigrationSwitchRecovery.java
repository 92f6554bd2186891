package io.ec2cluster.internal.agent.actions;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Forwarding;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Settles a switch between two clusters whose command has died. It needs a thread of its own,
 * because it waits for the {@link MigrationSwitchWorker} to carry out its orders.
 */
public final class MigrationSwitchRecovery {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** Leaves time for the commands of an operator, which an attempt locks out. */
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);

  private final ManagedEngine engine;
  private final Samples samples;
  private final AgentLog log;
  private final Time time;
  private final Supplier<Forwarding> forwarding;
  private boolean seen;
  private boolean failed;

  /** For an engine that has {@link EngineNode#forwarding}. */
  public MigrationSwitchRecovery(ManagedEngine engine, Samples samples, AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.log = log;
    this.time = engine.context().time();
    this.forwarding = Suppliers.memoize(() -> engine.node().forwarding().orElseThrow());
  }

  public void awaitNextRound() throws InterruptedException {
    time.sleep(failed ? AFTER_FAILURE : INTERVAL);
  }

  /** Acts in the second round, so that a script which repeats the command at once goes first. */
  public void round() throws InterruptedException {
    Optional<Change<NoSettings>> recovery = find();
    boolean due = seen && recovery.isPresent();
    seen = recovery.isPresent();
    failed = due;
    if (due) {
      Report report = engine.runBecause("the command has died", recovery.orElseThrow());
      if (report.left().isEmpty()) {
        report.orThrow();
      }
      report.left().forEach(log::warn);
      report.conclusion().ifPresent(log::warn);
      failed = false;
    }
  }

  private Optional<Change<NoSettings>> find() throws InterruptedException {
    try {
      return samples.isPublished() ? forwarding.get().abandonedSwitch() : Optional.empty();
    } catch (EnvironmentException silent) {
      // The server's sampler reports a silent server.
      return Optional.empty();
    }
  }
}
