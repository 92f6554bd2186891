package io.ec2cluster.internal.primary.failover;

import java.time.Duration;

/** A moment on a monotonic clock. One that is not set counts as long past. */
public record Deadline(boolean set, long nanos) {
  public static final Deadline NONE = new Deadline(false, 0);

  public static Deadline at(long nanos) {
    return new Deadline(true, nanos);
  }

  public Deadline plus(Duration length) {
    return new Deadline(set, nanos + length.toNanos());
  }

  public boolean isAhead(long now) {
    return set && now - nanos < 0;
  }
}
