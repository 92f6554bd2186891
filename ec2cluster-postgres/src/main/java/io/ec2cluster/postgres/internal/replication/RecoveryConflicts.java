package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;

/**
 * Ends the sessions that hold up a standby's replay. A standby replays all that it has received
 * before it is promoted or turns to another primary, and meanwhile still waits for its readers: for
 * {@code max_standby_streaming_delay}, or for ever if that is -1 (source, {@code
 * GetStandbyLimitTime}). For one wait, by one thread.
 */
public final class RecoveryConflicts {
  /** Most waits are over by then, and are spared the queries. */
  private static final Duration GRACE = Duration.ofMillis(500);

  /** How long one call goes on while it finds conflicts. */
  private static final Duration TURN = Duration.ofSeconds(2);

  /**
   * For a lock, its holders are ended. The server does not show whom it waits for otherwise, so all
   * clients are ended that could be the cause: those with a snapshot, or those in a transaction
   * (documentation, "Handling Query Conflicts" and "Wait Events"). Before version 13 the wait for a
   * snapshot has no event. Cancelling would not end a session that is idle in its transaction.
   */
  private static final String END_BLOCKERS =
      """
      WITH replay AS (SELECT pid, wait_event_type, wait_event FROM pg_stat_activity
                      WHERE backend_type = 'startup'),
           locks AS (SELECT * FROM pg_locks)
      SELECT reader.pid, pg_terminate_backend(reader.pid)
      FROM pg_stat_activity AS reader, replay
      WHERE reader.pid NOT IN (pg_backend_pid(), replay.pid) AND pg_is_in_recovery() AND CASE
        WHEN replay.wait_event_type = 'Lock' THEN reader.pid IN (
          SELECT held.pid FROM locks AS wanted JOIN locks AS held USING (database, relation)
          WHERE wanted.pid = replay.pid AND NOT wanted.granted AND held.granted)
        WHEN reader.backend_type <> 'client backend' THEN false
        WHEN replay.wait_event IN ('BufferPin', 'BufferCleanup', 'RecoveryConflictTablespace')
          THEN reader.pid IN (SELECT pid FROM locks)
        WHEN replay.wait_event = 'RecoveryConflictSnapshot'
          OR (replay.wait_event IS NULL AND current_setting('server_version_num')::int < 130000)
          THEN reader.backend_xmin IS NOT NULL
        ELSE false END;
      SELECT pg_sleep(0.01);
      """;

  /**
   * Readers that come back at once hold up the next record, so there are several rounds in one
   * question. Each is a transaction of its own, because its snapshot could conflict too.
   */
  private static final int ROUNDS = 10;

  private final Server server;
  private final StepContext step;
  private final long begun;
  private boolean noted;

  public RecoveryConflicts(Server server, StepContext step) {
    this.server = server;
    this.step = step;
    this.begun = now();
  }

  /** Ends whoever holds up the replay now. Call it again and again while waiting. */
  public void resolve() throws InterruptedException {
    long called = now();
    if (called - begun < GRACE.toNanos()) {
      return;
    }
    int rounds = 1;
    while (endBlockers(rounds) && now() - called < TURN.toNanos()) {
      rounds = ROUNDS;
    }
  }

  /** A server that does not answer is left to the caller's deadline. */
  private boolean endBlockers(int rounds) throws InterruptedException {
    boolean ended =
        !server.sql().probe(END_BLOCKERS.repeat(rounds)).answer().orElse(List.of()).isEmpty();
    if (ended && !noted) {
      noted = true;
      step.note("ended the sessions that held up the replay");
    }
    return ended;
  }

  private long now() {
    return server.context().time().nanos();
  }
}
