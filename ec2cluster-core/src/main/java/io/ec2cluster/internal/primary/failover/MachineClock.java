package io.ec2cluster.internal.primary.failover;

/** A clock that never goes back and keeps running while the machine is suspended. */
@FunctionalInterface
public interface MachineClock {
  /** The reading in nanoseconds. Only the difference between two readings has a meaning. */
  long nanos();
}
