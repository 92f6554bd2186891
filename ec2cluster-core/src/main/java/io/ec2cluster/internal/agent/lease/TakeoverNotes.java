package io.ec2cluster.internal.agent.lease;

import io.ec2cluster.Time;
import io.ec2cluster.internal.failover.PastTakeovers;
import io.ec2cluster.internal.failover.TakeoverCause;
import io.ec2cluster.internal.write.Nonces;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Notes this node's takeovers where {@code failover show} finds them on every node. Thread-safe.
 */
final class TakeoverNotes {
  private final OperationContext context;
  private final Time time;
  private Optional<Begun> begun = Optional.empty();
  private volatile Optional<PastTakeovers.Takeover> unwritten = Optional.empty();

  private record Begun(
      Instant at, String from, RoleRecord taken, Optional<SeenHeartbeats.Sighting> last) {}

  TakeoverNotes(OperationContext context) {
    this.context = context;
    this.time = context.time();
  }

  /**
   * Remembers a takeover that has begun.
   *
   * @param last the old primary's last write of the heartbeat lease, if this agent has seen it
   */
  synchronized void begins(String from, RoleRecord taken, Optional<SeenHeartbeats.Sighting> last) {
    begun = Optional.of(new Begun(time.now().truncatedTo(ChronoUnit.SECONDS), from, taken, last));
  }

  /** Called when the server accepts writes. */
  synchronized void succeeds() {
    begun.ifPresent(takeover -> unwritten = Optional.of(ended(takeover)));
    begun = Optional.empty();
  }

  private PastTakeovers.Takeover ended(Begun takeover) {
    return new PastTakeovers.Takeover(
        takeover.at(),
        takeover.from(),
        takeover.taken().owner().instanceId(),
        takeover.taken().epoch(),
        takeover.last().flatMap(last -> last.heartbeat().cause()).map(TakeoverCause::label),
        takeover
            .last()
            .map(last -> Duration.ofNanos(time.nanos() - last.at()).truncatedTo(ChronoUnit.MILLIS)),
        Optional.empty());
  }

  boolean isDue() {
    return unwritten.isPresent();
  }

  /**
   * Writes what is not written yet.
   *
   * @throws EnvironmentException if that is not known to have succeeded
   */
  void write() {
    Optional<PastTakeovers.Takeover> due = unwritten;
    due.ifPresent(
        takeover -> PastTakeovers.of(context).add(takeover, Nonces.fresh(context.random())));
    written(due);
  }

  private synchronized void written(Optional<PastTakeovers.Takeover> takeover) {
    if (unwritten.equals(takeover)) {
      unwritten = Optional.empty();
    }
  }
}
