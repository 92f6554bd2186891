package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.spi.ManagedPooler;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps this node's {@link ManagedPooler} running and up to date. That may wait for a dead primary,
 * so it does not share the thread of the {@link PoolerReconciler}.
 */
public final class PoolerSupervisor {
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Samples samples;
  private final Time time;
  private final CurrentNode node;
  private long changes;
  private Optional<ManagedPooler> pooler = Optional.empty();

  public PoolerSupervisor(ManagedEngine engine, CurrentNode node, Samples samples) {
    this.samples = samples;
    this.time = engine.context().time();
    this.node = node;
  }

  public void awaitNextRound() throws InterruptedException {
    time.sleep(TICK);
  }

  public void round() throws InterruptedException {
    long now = node.refresh();
    if (now != changes || pooler.isEmpty()) {
      changes = now;
      end();
      pooler = node.get().managedPooler();
    }
    if (pooler.isPresent()) {
      pooler
          .get()
          .maintain(
              samples
                  .record()
                  .filter(RolePhase::isPublished)
                  .map(record -> Members.of(record.owner())));
    }
  }

  public void end() {
    pooler.ifPresent(ManagedPooler::close);
  }
}
