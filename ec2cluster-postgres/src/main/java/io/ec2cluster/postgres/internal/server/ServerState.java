package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.spi.Reply;
import java.util.List;
import java.util.Optional;

/**
 * What a running server reports about itself.
 *
 * @param inRecovery whether it is a standby, or still recovering
 * @param systemIdentifier the identity of its data
 * @param replayed the position up to which a server in recovery has replayed
 * @param replayPaused whether it has stopped replaying: somebody paused it, or it has less of
 *     {@link StandbyLimits} than its primary
 * @param sender the primary that it streams from, while it streams
 * @param streamAccepted whether that primary has not refused the stream. A receiver shows as
 *     streaming from its login on, before it asks for WAL that may be gone. It starts with equal
 *     times for its last message (source, {@code WalReceiverMain}). A primary may have nothing to
 *     send, so a receiver that has lasted a second counts too
 * @param startedMillis when it was started, in milliseconds since 1970
 * @param settingsLoadedMillis when it last read its settings, in milliseconds since 1970
 * @param listenAddresses the setting {@code listen_addresses} in force
 */
public record ServerState(
    boolean inRecovery,
    String systemIdentifier,
    Optional<Lsn> replayed,
    boolean replayPaused,
    Optional<Sender> sender,
    boolean streamAccepted,
    long startedMillis,
    long settingsLoadedMillis,
    List<String> listenAddresses) {
  /** The settings that a primary does not use. A promotion removes them from its files. */
  public static final String RECOVERY_SETTINGS = "^(recovery_target|primary_|restore_command)";

  private static final String QUESTION =
      """
      SELECT pg_is_in_recovery(),
             (SELECT system_identifier FROM pg_control_system()),
             CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() END,
             CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
             receiver.sender_host, receiver.sender_port,
             floor(extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint,
             floor(extract(epoch FROM pg_conf_load_time()) * 1000)::bigint,
             current_setting('listen_addresses'),
             receiver.last_msg_send_time <> receiver.last_msg_receipt_time
               OR receiver.last_msg_receipt_time < clock_timestamp() - interval '1 s'
      FROM (SELECT 1) AS one
      LEFT JOIN pg_stat_wal_receiver AS receiver ON receiver.status = 'streaming';
      """;

  /** A question of its own, because {@code pg_settings} costs more than all the rest of a probe. */
  private static final String PENDING_RESTART =
      """
      SELECT name FROM pg_settings
      WHERE pending_restart AND (pg_is_in_recovery() OR name !~ '%s') ORDER BY name;
      """
          .formatted(RECOVERY_SETTINGS);

  private static final String PREPARED = LocalSql.prepared("server_state", QUESTION);

  public ServerState {
    listenAddresses = List.copyOf(listenAddresses);
  }

  /** Where a standby streams from. */
  public record Sender(String host, int port) {}

  /** Asks the server; empty if it does not answer or refuses. */
  public static Optional<ServerState> ask(Server server) throws InterruptedException {
    return replyInNewSession(server).answer();
  }

  /** The same, but the reply distinguishes a refusal from silence. */
  public static Reply<ServerState> replyInNewSession(Server server) throws InterruptedException {
    return server.sql().ask(QUESTION).map(rows -> of(rows.get(0)));
  }

  /** The changed settings that need a restart; empty if the server does not answer or refuses. */
  public static Optional<List<String>> findPendingRestart(Server server)
      throws InterruptedException {
    return server
        .sql()
        .ask(PENDING_RESTART)
        .answer()
        .map(rows -> rows.stream().map(List::getFirst).toList());
  }

  /** Whether the server answers, and is not in recovery. */
  public static boolean isPrimary(Server server) throws InterruptedException {
    Optional<ServerState> state = ask(server);
    return state.isPresent() && !state.get().inRecovery();
  }

  /**
   * Asks the server for a probe. The reply distinguishes a refusal from silence. An open session
   * may answer, which reads changed settings later than the server does: see {@link #ask} for
   * those.
   */
  public static Reply<ServerState> reply(Server server) throws InterruptedException {
    return server.sql().probe(PREPARED).map(rows -> of(rows.get(0)));
  }

  private static ServerState of(List<String> row) {
    Integer port = Ints.tryParse(row.get(5));
    return new ServerState(
        row.get(0).equals("t"),
        row.get(1),
        Optional.of(row.get(2)).filter(text -> !text.isEmpty()).map(Lsn::parse),
        row.get(3).equals("t"),
        port == null ? Optional.empty() : Optional.of(new Sender(row.get(4), port)),
        row.get(9).equals("t"),
        Long.parseLong(row.get(6)),
        Long.parseLong(row.get(7)),
        Splitter.on(',').trimResults().omitEmptyStrings().splitToList(row.get(8)));
  }
}
