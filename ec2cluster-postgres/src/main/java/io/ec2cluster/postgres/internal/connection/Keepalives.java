package io.ec2cluster.postgres.internal.connection;

import com.google.common.collect.ImmutableMap;

/**
 * The parameters by which libpq gives up on a dead machine after a minute, as replication does by
 * default ({@code wal_receiver_timeout}). Without them it waits two hours for an answer. See
 * libpq's documentation, "Parameter Key Words", and tcp(7).
 */
public final class Keepalives {
  /** Every version of libpq knows these. */
  public static final ImmutableMap<String, String> WHILE_RECEIVING =
      ImmutableMap.of(
          "keepalives_idle", "20", "keepalives_interval", "10", "keepalives_count", "4");

  /** From this version on libpq has {@code tcp_user_timeout} (release notes). */
  private static final int HAS_USER_TIMEOUT = 12;

  private Keepalives() {}

  /**
   * For the programs of a major version. TCP sends no keepalives while a request is unacknowledged,
   * so that case needs its own limit.
   */
  public static ImmutableMap<String, String> forVersion(int version) {
    return version < HAS_USER_TIMEOUT
        ? WHILE_RECEIVING
        : ImmutableMap.<String, String>builder()
            .putAll(WHILE_RECEIVING)
            .put("tcp_user_timeout", "60000")
            .buildOrThrow();
  }
}
