package io.ec2cluster.rds.internal.plan;

import com.google.common.collect.Comparators;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import io.ec2cluster.rds.internal.settings.DrainSettings;
import java.time.Duration;
import java.time.Instant;

/**
 * The clients of an instance.
 *
 * @param clients how many are connected
 * @param at the beginning of the time to which the number applies
 * @param idle for how long none of them has used its connection; zero if that is not known
 */
public record ConnectionCount(long clients, Instant at, Duration idle) {

  /**
   * A busy connection is idle between two statements too, so it must have been idle for a while.
   */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** CloudWatch's number, which exists for every engine but is a minute or two late. */
  public static ConnectionCount of(Datapoint connections) {
    return new ConnectionCount(
        Math.round(Math.ceil(connections.value())), connections.at(), Duration.ZERO);
  }

  /** An earlier number says nothing about clients that came until then. */
  public boolean isZeroSince(Instant time) {
    return clients == 0 && !at.isBefore(time);
  }

  public boolean isIdle(DrainSettings drain) {
    return idle.compareTo(Comparators.min(IDLE, drain.deadline().dividedBy(2))) > 0;
  }
}
