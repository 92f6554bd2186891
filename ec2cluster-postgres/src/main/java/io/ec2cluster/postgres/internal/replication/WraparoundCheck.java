package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.doctor.Finding;
import java.util.Optional;

/** When the age of a database's transaction ids is a warning, and when a problem. */
final class WraparoundCheck {
  /**
   * The server gives out no more ids 3 million before the wraparound, and warns in its log from 40
   * million before it (source, {@code SetTransactionIdLimit}).
   */
  private static final long PROBLEM_AGE = Integer.MAX_VALUE - 40_000_000L;

  /** The default of {@code vacuum_failsafe_age}. */
  private static final long WARNING_AGE = 1_600_000_000L;

  private WraparoundCheck() {}

  static Optional<Finding> finding(String primary, String database, long age) {
    if (age < WARNING_AGE) {
      return Optional.empty();
    }
    String fact =
        "the primary %s %s: the database %s is %s transactions from the wraparound"
            .formatted(
                primary,
                age >= PROBLEM_AGE
                    ? "refuses writes, or is about to"
                    : "runs out of transaction ids",
                database,
                Integer.MAX_VALUE - age);
    String fix = "end old transactions, drop unused replication slots, and run VACUUM there";
    return Optional.of(
        age >= PROBLEM_AGE ? Finding.problem(fact, fix) : Finding.warning(fact, fix));
  }
}
