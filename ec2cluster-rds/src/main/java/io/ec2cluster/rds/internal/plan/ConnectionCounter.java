package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.rds.internal.api.DbInstance;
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
    Count(long clients, Instant at) {
      this(clients, at, Duration.ZERO);
    }
  }
}
