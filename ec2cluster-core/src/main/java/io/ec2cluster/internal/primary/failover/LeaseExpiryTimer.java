package io.ec2cluster.internal.primary.failover;

import java.time.Duration;
import java.util.Optional;

/**
 * Measures how long the heartbeat lease has stayed unchanged, from the first answer that showed it
 * to this node. Only this node's clock is used. For use by one thread.
 */
final class LeaseExpiryTimer {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The time between two reads while a heartbeat is due. */
  private static final Duration FAST_POLL_INTERVAL = Duration.ofMillis(250);

  /**
   * How much sooner than one heartbeat interval the next read comes. Reads thus move closer to the
   * heartbeats, until one comes too early and is repeated.
   */
  private static final Duration EARLY = Duration.ofMillis(100);

  private Optional<Heartbeat> seen = Optional.empty();
  private long since;

  /** Records the heartbeat lease that an answer has shown. */
  void onHeartbeat(Heartbeat now, long moment) {
    if (!now.isStoredAs(seen)) {
      seen = Optional.of(now);
      since = moment;
    }
  }

  /**
   * Whether the holder can no longer accept writes, because the heartbeat lease was given back or
   * has stayed unchanged for too long.
   */
  boolean isOver(Heartbeat now, long moment) {
    return now.holder().isEmpty() || hasStoodFor(now.ttl(), moment);
  }

  /**
   * How long the heartbeat lease has to stay unchanged from now on until it is over; empty if it is
   * over.
   */
  Optional<Duration> left(long moment) {
    return seen.map(heartbeat -> heartbeat.ttl().minusNanos(moment - since))
        .filter(left -> !left.isNegative() && !left.isZero());
  }

  /**
   * How long to wait until the next read. The next heartbeat is seen soon after it has come, and
   * the end of the heartbeat lease at once.
   */
  Duration interval(long moment) {
    Duration pause = seen.map(heartbeat -> untilNext(heartbeat, moment)).orElse(POLL_INTERVAL);
    return left(moment).filter(left -> left.compareTo(pause) < 0).orElse(pause);
  }

  private Duration untilNext(Heartbeat heartbeat, long moment) {
    Duration next = heartbeat.interval().minus(EARLY).minusNanos(moment - since);
    if (next.compareTo(FAST_POLL_INTERVAL) > 0) {
      return next;
    }
    boolean missed = next.plus(POLL_INTERVAL).isNegative();
    return missed ? POLL_INTERVAL : FAST_POLL_INTERVAL;
  }

  /** Whether the heartbeat lease has been over for at least {@code longer}. */
  boolean isOver(Heartbeat now, Duration longer, long moment) {
    return hasStoodFor(now.holder().isEmpty() ? longer : now.ttl().plus(longer), moment);
  }

  /** Whether the heartbeat lease has stayed unchanged for {@code length}. */
  boolean hasStoodFor(Duration length, long moment) {
    return seen.isPresent() && moment - since >= length.toNanos();
  }

  boolean isLatest(Heartbeat heartbeat) {
    return heartbeat.isStoredAs(seen);
  }
}
