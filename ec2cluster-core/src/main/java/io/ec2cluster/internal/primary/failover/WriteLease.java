package io.ec2cluster.internal.primary.failover;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Says until when this node's engine may accept writes, by the node's own clock. An expired write
 * lease is never extended, because another node may have the role by then. Thread-safe.
 */
public final class WriteLease {
  /** The end of a write lease that is over, or was never begun. */
  static final long OVER = Long.MIN_VALUE;

  /** The end of a write lease without a time limit. */
  static final long ENDLESS = Long.MAX_VALUE;

  private final LongConsumer stored;
  private volatile long end;

  /** A write lease that is over and that nobody else sees. */
  public WriteLease() {
    this(OVER, end -> {});
  }

  /**
   * A write lease that another process enforces.
   *
   * @param stored makes a new end known to that process before anything else happens; if it throws,
   *     the write lease stays as it is
   */
  WriteLease(long end, LongConsumer stored) {
    this.end = end;
    this.stored = stored;
  }

  private void change(long next) {
    if (next != end) {
      stored.accept(next);
      end = next;
    }
  }

  /** Whether the engine may accept writes at {@code now}. */
  public synchronized boolean lasts(long now) {
    return end == ENDLESS || (end != OVER && now - end < 0);
  }

  /**
   * How long the write lease still lasts; empty if it has no end, or is over. Waits for no change
   * under way.
   */
  public Optional<Duration> left(long now) {
    long until = end;
    return until == ENDLESS || until == OVER || until - now <= 0
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(until - now));
  }

  /** Whether less than {@code length} is left. */
  synchronized boolean isShorterThan(Duration length, long now) {
    return end != ENDLESS && (end == OVER || end - now < length.toNanos());
  }

  /**
   * Removes the time limit, because no other node can take the role: the heartbeat lease names no
   * candidates, or the record has no token.
   */
  synchronized void makeEndless() {
    change(ENDLESS);
  }

  /**
   * Called before a heartbeat names candidates, which may take over if they hear nothing more from
   * this node. Limits the write lease to {@code length} after {@code sent}.
   */
  synchronized void limit(long sent, Duration length) {
    long latest = sent + length.toNanos();
    if (end == ENDLESS || (end != OVER && latest - end < 0)) {
      change(latest);
    }
  }

  /**
   * Extends the write lease, because every node that may take over has heard from this node or has
   * promised to wait.
   *
   * @param sent a moment before the request was sent, because the others may have begun to wait at
   *     any time since then
   */
  synchronized void extend(long sent, Duration length) {
    if (end != ENDLESS && lasts(sent)) {
      change(sent + length.toNanos());
    }
  }

  /**
   * Starts the write lease after a takeover.
   *
   * @param sent when this node asked for the heartbeat lease
   */
  synchronized void begin(long sent, Duration length) {
    change(sent + length.toNanos());
  }

  /** Ends the write lease, because the role was given up or lost. */
  synchronized void end() {
    change(OVER);
  }
}
