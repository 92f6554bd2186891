package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Lets the replicas replace a primary that is down and does not start. Each attempt to start has
 * dropped the record's token, so no replica could take over. With the token back, the replicas
 * judge by the last heartbeat, as after any crash.
 *
 * @param token the token to write into the role record
 * @param givenBack the write that makes candidates of deferred replicas, if that is needed
 */
public record Resignation(long token, Optional<Heartbeat> givenBack) {
  /**
   * The writes; empty unless the last heartbeat says who has every confirmed commit. The server
   * must be down, and have no write lease.
   *
   * @param served the last epoch in which this node's agent has seen its server serve. The
   *     heartbeat may be another primary's if that is not the record's
   */
  public static Optional<Resignation> of(
      RoleRecord own, Heartbeat last, OptionalLong served, String nonce) {
    if (!RolePhase.SERVING.matches(own)
        || !served.equals(OptionalLong.of(own.epoch()))
        || last.synchronous().quorum() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Resignation(
            last.token(),
            Optional.of(last)
                .filter(any -> last.candidates().isEmpty())
                .map(deferring -> deferring.abandoned(nonce))));
  }
}
