package io.ec2cluster.internal.failover;

import java.time.Duration;

/** A moment on the {@link MachineClock}. One that is not set counts as long past. */
record Deadline(boolean set, long nanos) {
  static final Deadline NONE = new Deadline(false, 0);

  static Deadline at(long nanos) {
    return new Deadline(true, nanos);
  }

  Deadline plus(Duration length) {
    return new Deadline(set, nanos + length.toNanos());
  }

  boolean isAhead(long now) {
    return set && now - nanos < 0;
  }
}
