package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.Time;
import java.time.Duration;
import java.util.Optional;

/**
 * Measures for how long a value has not changed, by this node's own monotonic clock. The clocks of
 * others prove nothing. For use by one thread.
 */
public final class StabilityTimer<T> {
  private final Time time;
  private Optional<Optional<T>> last = Optional.empty();
  private long since;

  public StabilityTimer(Time time) {
    this.time = time;
  }

  /** Records the present value. Returns for how long it has not changed. */
  public Duration observe(Optional<T> value) {
    if (!last.equals(Optional.of(value))) {
      last = Optional.of(value);
      since = time.nanos();
    }
    return Duration.ofNanos(time.nanos() - since);
  }
}
