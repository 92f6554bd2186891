package io.ec2cluster.rds.internal.plan;

import com.google.common.collect.Comparators;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.settings.DrainSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Counts the clients that are connected to an instance. */
public interface ConnectionCounter {
  /**
   * Counts the clients; empty if there is no number yet.
   *
   * @throws io.ec2cluster.EnvironmentException if the number cannot be found out; it is never
   *     guessed
   */
  Optional<Count> count(DbInstance instance) throws InterruptedException;

  /** How the clients are counted, such as {@code by SQL as 'monitor' at …}. */
  String description(DbInstance instance);

  /**
   * The result of a count.
   *
   * @param clients how many are connected
   * @param at the beginning of the time to which the number applies
   * @param idle for how long none of them has used its connection; zero if that is not known
   */
  record Count(long clients, Instant at, Duration idle) {
    /**
     * A busy connection is idle between two statements too, so it must have been idle for a while.
     */
    private static final Duration IDLE = Duration.ofSeconds(10);

    Count(long clients, Instant at) {
      this(clients, at, Duration.ZERO);
    }

    /** An earlier number says nothing about clients that came until then. */
    public boolean isZeroSince(Instant time) {
      return clients == 0 && !at.isBefore(time);
    }

    public boolean isIdle(DrainSettings drain) {
      return idle.compareTo(Comparators.min(IDLE, drain.deadline().dividedBy(2))) > 0;
    }
  }
}
