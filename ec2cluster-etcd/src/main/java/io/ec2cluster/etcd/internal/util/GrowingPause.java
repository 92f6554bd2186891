package io.ec2cluster.etcd.internal.util;

import com.google.common.collect.Comparators;
import java.time.Duration;

/** A pause that doubles with each failure, up to a limit. */
public record GrowingPause(Duration first, Duration longest) {
  /** The pause that follows another. After zero it is the first. */
  public Duration after(Duration last) {
    return last.isZero() ? first : Comparators.min(last.multipliedBy(2), longest);
  }
}
