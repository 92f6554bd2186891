package io.ec2cluster.postgres.internal.standby;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Reply;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How far a standby cluster's running server is.
 *
 * @param position the end of what it has applied
 * @param received the end of what it has streamed or applied
 * @param lastCommit when the source made the last commit that is applied, if known
 * @param sender whom it streams from
 * @param starved whether it has applied all that it could get
 */
record Replay(
    Lsn position,
    Lsn received,
    Optional<Instant> lastCommit,
    Optional<String> sender,
    boolean paused,
    boolean starved) {
  /** The two waits for more WAL (documentation, "Wait Events"). */
  private static final String QUESTION =
      """
      SELECT pg_last_wal_replay_lsn(), greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()),
        floor(extract(epoch FROM pg_last_xact_replay_timestamp()))::bigint,
        (SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'), pg_is_wal_replay_paused(),
        EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
          AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream'))
      WHERE pg_is_in_recovery();
      """;

  /** Empty if the server does not answer, or is no standby. */
  static Optional<Replay> ask(Server server) throws InterruptedException {
    return server
        .sql()
        .probeIfUp(QUESTION)
        .flatMap(Reply::answer)
        .flatMap(rows -> rows.stream().findFirst())
        .map(row ->
            new Replay(
                Lsn.parse(row.get(0)),
                Lsn.parse(row.get(1)),
                Optional.ofNullable(Longs.tryParse(row.get(2))).map(Instant::ofEpochSecond),
                Optional.of(row.get(3)).filter(host -> !host.isEmpty()),
                row.get(4).equals("t"),
                row.get(5).equals("t")));
  }

  /** The names of the segments in pg_wal, in order. */
  static List<String> segments(Server server) {
    return FileAccess.list(server.data().path().resolve("pg_wal"), "[0-9A-F]".repeat(24)).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .sorted()
        .toList();
  }

  /** That of the newest segment, because SQL learns of a new one only at the next restart point. */
  static int timeline(Server server) {
    return Integer.parseInt(Iterables.getLast(segments(server), "00000001"), 0, 8, 16);
  }

  boolean isOfSameData(Server server, SourceRepository source) throws InterruptedException {
    return source.identity().equals(server.data().control().systemIdentifier());
  }

  /** Whether the server has applied changes that are not in the source's history. */
  boolean hasDiverged(Server server, SourceRepository source) {
    int timeline = timeline(server);
    TimelineHistory history = source.history();
    return source.hasAbandoned(timeline)
        || (timeline < history.timeline()
            && history.endOf(timeline).filter(fork -> !position.isAfter(fork)).isEmpty());
  }

  /** Why the archive can never bring the server to the source's latest state. */
  Optional<String> obstacle(Server server, SourceRepository source) throws InterruptedException {
    if (!isOfSameData(server, source)) {
      return Optional.of("its source has other data now");
    }
    if (hasDiverged(server, source)) {
      return Optional.of(
          source.hasAbandoned(timeline(server))
              ? "it is on a timeline that its source has never followed"
              : "it has changes that its source has lost in a takeover or a restore");
    }
    return source.leadsOn(position)
        ? Optional.empty()
        : Optional.of(
            "%s lacks the WAL file %s"
                .formatted(source.location(), source.name(source.endFrom(position))));
  }
}
