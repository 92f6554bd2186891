package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.spi.EngineNode;

/** The engine on this node, which is made anew only when its settings change. Thread-safe. */
final class CurrentNode {
  private final ManagedEngine engine;
  private Record settings;
  private volatile EngineNode node;

  CurrentNode(ManagedEngine engine) {
    this.engine = engine;
    this.settings = engine.context().settings(engine.module().settings());
    this.node = engine.node();
  }

  EngineNode get() {
    return node;
  }

  /** Returns whether the settings have changed. */
  synchronized boolean refresh() {
    Record now = engine.context().settings(engine.module().settings());
    if (now.equals(settings)) {
      return false;
    }
    node = engine.node();
    settings = now;
    return true;
  }
}
