package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;

/**
 * This node's engine during one operation.
 *
 * @param id the engine's name in commands, such as {@code postgres}
 */
public record LocalEngine(OperationContext context, String id, EngineNode node) {
  public static LocalEngine of(OperationContext context, RoleEngine engine) {
    return new LocalEngine(context, engine.id(), engine.node(context));
  }
}
