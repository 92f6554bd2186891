package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.failover.TakeoverCause;
import io.ec2cluster.internal.primary.failover.TakeoverHistory;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Notes this node's takeovers where {@code failover show} finds them on every node. Thread-safe.
 */
final class TakeoverRecorder {
  private final OperationContext context;
  private final Time time;
  private Optional<RunningTakeover> begun = Optional.empty();
  private volatile Optional<TakeoverHistory.Entry> unwritten = Optional.empty();

  private record RunningTakeover(
      Instant at, String from, RoleRecord taken, Optional<RecentHeartbeats.SeenHeartbeat> last) {}

  TakeoverRecorder(OperationContext context) {
    this.context = context;
    this.time = context.time();
  }

  /**
   * Remembers a takeover that has begun.
   *
   * @param last the old primary's last write of the heartbeat lease, if this agent has seen it
   */
  synchronized void recordStart(
      String from, RoleRecord taken, Optional<RecentHeartbeats.SeenHeartbeat> last) {
    begun =
        Optional.of(
            new RunningTakeover(time.now().truncatedTo(ChronoUnit.SECONDS), from, taken, last));
  }

  /** Called when the server accepts writes. */
  synchronized void recordSuccess() {
    begun.ifPresent(takeover -> unwritten = Optional.of(ended(takeover)));
    begun = Optional.empty();
  }

  private TakeoverHistory.Entry ended(RunningTakeover takeover) {
    return new TakeoverHistory.Entry(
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
    Optional<TakeoverHistory.Entry> due = unwritten;
    due.ifPresent(
        takeover -> TakeoverHistory.of(context).add(takeover, Nonces.fresh(context.random())));
    markWritten(due);
  }

  private synchronized void markWritten(Optional<TakeoverHistory.Entry> takeover) {
    if (unwritten.equals(takeover)) {
      unwritten = Optional.empty();
    }
  }
}
