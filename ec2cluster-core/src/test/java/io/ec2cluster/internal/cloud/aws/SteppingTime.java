package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A clock that only pauses move, and that remembers them. */
public final class SteppingTime implements Time {
  private final List<Duration> pauses = new ArrayList<>();
  private long nanos;

  @Override
  public synchronized Instant now() {
    return Instant.EPOCH.plusNanos(nanos);
  }

  @Override
  public synchronized long nanos() {
    return nanos;
  }

  @Override
  public synchronized void sleep(Duration pause) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted");
    }
    pauses.add(pause);
    nanos += pause.toNanos();
  }

  public synchronized List<Duration> pauses() {
    return List.copyOf(pauses);
  }
}
