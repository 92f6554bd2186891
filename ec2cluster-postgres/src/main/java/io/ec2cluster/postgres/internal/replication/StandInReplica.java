package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.postgres.internal.connection.ConfirmingStream;
import io.ec2cluster.postgres.internal.server.Server;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;

/**
 * Lets commits go on without a replica while the checkpointer is busy. An empty list of synchronous
 * standbys takes effect only when the checkpointer reads it, and that process reads no settings
 * while it hurries through a checkpoint (source, {@code SyncRepUpdateSyncStandbysDefined} and
 * {@code CheckpointWriteDelay}). A WAL sender reads the list at once. So this class streams the
 * primary's WAL under a listed name, confirms it, and stores nothing.
 */
final class StandInReplica {
  private static final String NAME = "ec2cluster-stand-in";

  /** The list of synchronous standbys while the stand-in confirms. */
  static final String LISTED = SynchronousStandbys.value(Set.of(NAME), 1);

  /** An idle checkpointer has released all commits by then. */
  private static final Duration RELEASE = Duration.ofMillis(300);

  /** Between two questions whether the stand-in is still needed. */
  private static final Duration ROUND = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final Duration IDLE = Duration.ofMillis(2);

  private static final String COMMITS = "'SyncRep'";
  private static final String CHECKPOINTS = "'CheckpointStart', 'CheckpointDone'";

  private final Server server;
  private final Time time;

  StandInReplica(Server server) {
    this.server = server;
    this.time = server.context().time();
  }

  /** Whether commits still wait, or will, although the list is empty. */
  boolean isNeeded() throws InterruptedException {
    long begun = time.nanos();
    while (anyWaitsFor(COMMITS + ", " + CHECKPOINTS, "")) {
      if (time.nanos() - begun >= RELEASE.toNanos()) {
        return true;
      }
      time.sleep(PAUSE);
    }
    return false;
  }

  /** Confirms commits for a moment, and then for as long as a session waits for its checkpoint. */
  void confirmCommits() throws InterruptedException {
    try (ConfirmingStream stream =
        ConfirmingStream.open(server.ownAddress(), NAME, server.settings().connectTimeout())) {
      do {
        long begun = time.nanos();
        while (time.nanos() - begun < ROUND.toNanos()) {
          if (!stream.confirmReceived()) {
            time.sleep(IDLE);
          }
        }
      } while (anyWaitsFor(CHECKPOINTS, LISTED));
    } catch (SQLException failed) {
      throw new EnvironmentException(
          "commits wait until the running checkpoint ends, because the server at %s does not stream its WAL to this node: %s"
              .formatted(server.ownAddress(), failed.getMessage()),
          failed);
    }
  }

  /** Whether a session has one of these wait events, while this list is in force. */
  private boolean anyWaitsFor(String events, String list) throws InterruptedException {
    return server
        .sql()
        .probe(
            "SELECT 1 FROM pg_stat_activity WHERE wait_event IN (%s) AND current_setting('%s') = '%s' LIMIT 1;"
                .formatted(events, SynchronousStandbys.SETTING, list))
        .answer()
        .map(rows -> !rows.isEmpty())
        .orElse(false);
  }
}
