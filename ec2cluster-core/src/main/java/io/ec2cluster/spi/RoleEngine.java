package io.ec2cluster.spi;

import io.ec2cluster.config.SharedKey;
import java.util.List;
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

  /**
   * Keys and values that earlier releases have stored, and that {@link #sharedKeys} now refuses.
   * Such versions still open, but no change may add one of them. None by default.
   */
  default List<SharedKey> formerSharedKeys() {
    return List.of();
  }

  /**
   * What {@code config apply} says about a change beside its difference; nothing by default. Asks
   * no server.
   *
   * @param before the engine's section in the current version
   * @param after that in the new one
   */
  default ChangeEffects effects(Record before, Record after) {
    return new ChangeEffects(List.of(), List.of());
  }

  /** True, because a node has one role at a time. */
  @Override
  default boolean worksOnNode() {
    return true;
  }
}
