package io.ec2cluster.spi;

import java.util.Optional;

/**
 * An engine for software with one primary. The engine supplies the steps; core supplies the
 * operations ({@code init}, …), the election, the names, the replica pool and the reports.
 */
public interface RoleEngine extends EngineModule {
  /** The engine on this node, with its settings. Creating it reads and starts nothing. */
  EngineNode node(OperationContext context);

  /**
   * The engine's backups; empty if it has none, which is the default. Called only if {@code
   * backup.to} is set. Creating them reads and starts nothing.
   */
  default Optional<Backups> backups(OperationContext context) {
    return Optional.empty();
  }

  /** True, because a node has one role at a time. */
  @Override
  default boolean worksOnNode() {
    return true;
  }
}
