package io.ec2cluster.internal.agent;

import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Recognises an engine that has become a primary without a write lease: a replica that was promoted
 * past ec2cluster, or a former primary that was started past it. A server that never was a member,
 * such as the one that a package has started, is left to {@code init}. Not thread-safe.
 */
final class StrayPrimary {
  /** A promotion writes the role record first, and a reading this much later shows that. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private final EngineState state;
  private boolean wasReplica;
  private Optional<Long> since = Optional.empty();

  StrayPrimary(EngineState state) {
    this.state = state;
  }

  /** Forgets the present suspicion, because this node has the role. */
  void reset() {
    since = Optional.empty();
  }

  /**
   * Whether the engine runs as a primary although role record and heartbeat lease are another
   * node's.
   */
  boolean isProven(Heartbeat lease, long now) {
    Optional<Role> role = state.lastRole();
    wasReplica |= role.equals(Optional.of(Role.REPLICA));
    since = role.filter(Role.PRIMARY::equals).map(any -> since.orElse(now));
    return since
        .flatMap(first -> state.read().filter(read -> read.begun() - first > SETTLING.toNanos()))
        .filter(read -> state.seen().filter(seen -> seen.begun() - read.begun() >= 0).isPresent())
        .flatMap(EngineState.Read::record)
        .filter(record -> isArmedByAnother(record, lease))
        .filter(record -> wasReplica || record.isFormer(state.self()))
        .isPresent();
  }

  private boolean isArmedByAnother(RoleRecord record, Heartbeat lease) {
    return !record.isOwnedBy(state.self())
        && lease.isHeldBy(record.owner().instanceId())
        && record.token().equals(OptionalLong.of(lease.token()));
  }
}
