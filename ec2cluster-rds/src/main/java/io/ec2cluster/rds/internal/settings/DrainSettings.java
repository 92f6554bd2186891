package io.ec2cluster.rds.internal.settings;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.config.Setting;
import java.time.Duration;
import java.util.Optional;

/**
 * The section {@code drain} of a cluster: how a removal waits for readers.
 *
 * @param deadline how long a replica that is removed may keep connections
 * @param connections the account that counts them by SQL; without it, CloudWatch counts
 * @param force whether the replica is deleted at the deadline, whoever is connected
 */
public record DrainSettings(
    @Setting(
            value = "how long a removal waits until nobody is connected to the replica",
            defaultValue = "10m")
        Duration deadline,
    @Setting("account that counts the connections by SQL (PostgreSQL); else CloudWatch does")
        Optional<Account> connections,
    @Setting(
            value = "delete the replica at the deadline, even if clients still use it",
            defaultValue = "false")
        boolean force) {
  private static final Duration MAX_DEADLINE = Duration.ofDays(7);

  /** Refuses a wait without an end. */
  public DrainSettings {
    if (deadline.isZero() || deadline.isNegative() || deadline.compareTo(MAX_DEADLINE) > 0) {
      throw new InvalidSettingException(
          "deadline", "found " + deadline.toMillis() + "ms, expected more than 0s, 7d at most");
    }
  }

  /**
   * A role of the database.
   *
   * @param user its name
   * @param password its password
   */
  public record Account(
      @Setting("role that may read pg_stat_activity: a member of pg_monitor") String user,
      @Setting("its password: ${ENV_VAR} or file:/path") Secret password) {
    /** Refuses an empty name. */
    public Account {
      if (user.isBlank()) {
        throw new InvalidSettingException("user", "found nothing, expected the name of a role");
      }
    }
  }
}
