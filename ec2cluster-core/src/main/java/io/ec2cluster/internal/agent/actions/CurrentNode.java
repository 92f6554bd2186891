package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.EngineNode;
import java.time.Duration;

/** The engine on this node, which is made anew only when its settings change. Thread-safe. */
public final class CurrentNode {
  /** The pause between two comparisons of the settings, because that reads files. */
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private final ManagedEngine engine;
  private final Time time;
  private TimeLimit fresh;
  private long changes;
  private Record settings;
  private volatile EngineNode node;

  public CurrentNode(ManagedEngine engine) {
    this.engine = engine;
    this.time = engine.context().time();
    this.fresh = TimeLimit.of(time, INTERVAL, "");
    this.settings = engine.context().settings(engine.module().settings());
    this.node = engine.node();
  }

  EngineNode get() {
    return node;
  }

  /** Compares the settings if that is due. Returns how often they have changed so far. */
  synchronized long refresh() {
    if (fresh.isOver()) {
      fresh = TimeLimit.of(time, INTERVAL, "");
      Record now = engine.context().settings(engine.module().settings());
      if (!now.equals(settings)) {
        node = engine.node();
        settings = now;
        changes++;
      }
    }
    return changes;
  }
}
