package io.ec2cluster.internal.store;

import io.ec2cluster.dns.RecordSet;
import java.util.List;
import java.util.Optional;

/**
 * A compare-and-set of some parts of a {@link ClusterStore}. It names only what it depends on, so
 * replicas can join the pool without reading it, and without disturbing a change of the role.
 *
 * @param reason a few words for Route 53's history
 */
public record ClusterChange(String reason, Swap role, Swap primary, Swap pool) {
  /**
   * Replaces record sets.
   *
   * @param seen must all be there, exactly as they were read
   * @param next take their place, and must not collide with any that stay
   */
  public record Swap(List<RecordSet> seen, List<RecordSet> next) {
    public static final Swap NONE = new Swap(List.of(), List.of());

    public Swap {
      seen = List.copyOf(seen);
      next = List.copyOf(next);
    }
  }

  /** Replaces the role record, or writes the first one. */
  public static ClusterChange ofRole(String reason, Optional<RecordSet> seen, RecordSet next) {
    return new ClusterChange(
        reason, new Swap(seen.stream().toList(), List.of(next)), Swap.NONE, Swap.NONE);
  }

  public static ClusterChange ofPool(String reason, List<RecordSet> seen, List<RecordSet> next) {
    return new ClusterChange(reason, Swap.NONE, Swap.NONE, new Swap(seen, next));
  }

  public ClusterChange withPrimary(List<RecordSet> seen, List<RecordSet> next) {
    return new ClusterChange(reason, role, new Swap(seen, next), pool);
  }

  public ClusterChange withPool(Swap members) {
    return new ClusterChange(reason, role, primary, members);
  }

  public List<Swap> parts() {
    return List.of(role, primary, pool);
  }
}
