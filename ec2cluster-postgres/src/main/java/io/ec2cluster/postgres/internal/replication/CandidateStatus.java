package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.ec2cluster.postgres.internal.format.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The facts that decide between candidates, as a running server reports them. Any database role may
 * query them.
 *
 * @param inRecovery whether it is a standby
 * @param systemIdentifier the identity of its data
 * @param position on a primary, the end of the log on disk; on a standby, the end of what it has
 *     received or replayed, whichever is later
 * @param timeline the timeline; SQL learns late of a standby's new one
 * @param replayPaused whether somebody paused the replay
 * @param delay the age of the newest change that a standby has applied, while it has more to apply;
 *     zero while it streams and has applied everything; otherwise unknown
 * @param targets the settings that end the recovery at a target
 * @param replaysOwnLog whether a standby has not asked for a stream since its start. It first
 *     replays the log on its disk, and its received position is NULL until then (documentation,
 *     "Standby Server Operation", {@code pg_last_wal_receive_lsn}): it may have more than it
 *     reports
 * @param delayed whether a standby applies changes late on purpose
 * @param readOnly whether a standby would refuse writes after its promotion
 * @param backlog how many bytes a standby has received and not replayed
 */
record CandidateStatus(
    boolean inRecovery,
    String systemIdentifier,
    Optional<Lsn> position,
    int timeline,
    boolean replayPaused,
    Optional<Duration> delay,
    List<String> targets,
    boolean replaysOwnLog,
    boolean delayed,
    boolean readOnly,
    long backlog) {
  /** CASE avoids calling functions of a primary in recovery, where they fail. */
  static final String QUESTION =
      """
      SELECT recovers,
             (SELECT system_identifier FROM pg_control_system()),
             CASE WHEN recovers
                  THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
                  ELSE pg_current_wal_flush_lsn() END,
             CASE WHEN recovers
                  THEN greatest((SELECT timeline_id FROM pg_control_checkpoint()),
                                (SELECT min_recovery_end_timeline FROM pg_control_recovery()),
                                (SELECT max(received_tli) FROM pg_stat_wal_receiver))
                  ELSE ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int
             END,
             CASE WHEN recovers THEN pg_is_wal_replay_paused() ELSE false END,
             CASE WHEN NOT recovers THEN NULL
                  WHEN pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()
                  THEN floor(extract(epoch FROM
                             clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000)::bigint
                  WHEN EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
                  THEN 0 END,
             CASE WHEN recovers THEN (SELECT string_agg(name, ' ' ORDER BY name) FROM pg_settings
              WHERE name IN ('recovery_target', 'recovery_target_time', 'recovery_target_xid',
                             'recovery_target_name', 'recovery_target_lsn') AND setting <> '') END,
             recovers AND pg_last_wal_receive_lsn() IS NULL,
             recovers AND coalesce(current_setting('recovery_min_apply_delay', true), '0') <> '0',
             recovers AND %s,
        CASE WHEN recovers THEN
          greatest(0, pg_wal_lsn_diff(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())) ELSE 0 END
      FROM (SELECT pg_is_in_recovery() AS recovers) AS now
      """
          .formatted(WritablePrimaryCheck.READ_ONLY);

  CandidateStatus {
    targets = List.copyOf(targets);
  }

  /** Reads the answer to {@link #QUESTION}. */
  static CandidateStatus of(List<String> row) {
    Integer timeline = Ints.tryParse(row.get(3));
    return new CandidateStatus(
        row.get(0).equals("t"),
        row.get(1),
        Optional.of(row.get(2)).filter(text -> !text.isEmpty()).map(Lsn::parse),
        timeline == null ? 0 : timeline,
        row.get(4).equals("t"),
        Optional.ofNullable(Longs.tryParse(row.get(5)))
            .map(millis -> Duration.ofMillis(Math.max(0, millis))),
        Splitter.on(' ').omitEmptyStrings().splitToList(row.get(6)),
        row.get(7).equals("t"),
        row.get(8).equals("t"),
        row.get(9).equals("t"),
        Long.parseLong(row.get(10)));
  }

  /** Why this server must not be promoted; empty if it may be. */
  Optional<String> whyNotPromotable() {
    if (problem().isPresent()) {
      return problem();
    }
    if (delayed) {
      return Optional.of("its replay is delayed on purpose: set recovery_min_apply_delay to 0");
    }
    return readOnly
        ? Optional.of(
            "it would refuse writes as the primary: turn default_transaction_read_only off")
        : Optional.empty();
  }

  /** What keeps this standby from following its primary. */
  Optional<String> problem() {
    if (inRecovery && replayPaused) {
      return Optional.of(
          "its replay is paused: resume it with SELECT pg_wal_replay_resume(), or, if its log says"
              + " that a setting is lower than on the primary, run 'ec2cluster init' there");
    }
    return inRecovery && !targets.isEmpty()
        ? Optional.of("its recovery ends at a target: remove " + String.join(", ", targets))
        : Optional.empty();
  }
}
