package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.commands.backup.RoleReset;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.backup.TimelineNote;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/** Lets a standby apply all that its source's repository has. */
record CatchUp(RoleEngine engine, Server server, SourceRepository source) {
  /** The last segments may hold nothing but a part of a record. */
  private static final int UNFINISHED = 2;

  /** Fails if the replay stands still for as long as a start may take. */
  void run(Optional<ShutdownNote> shutdown, StepContext step) throws InterruptedException {
    TimelineNote.admit(server, source.history().timeline());
    Lsn position = replay().position();
    long end = source.endFrom(position);
    if (shutdown.isPresent() && !position.isAfter(shutdown.get().checkpoint())) {
      shutdown.get().place(server, source);
    }
    TimeLimit limit = limit(step);
    for (Replay now = replay(); !hasAll(now, end, shutdown); now = replay()) {
      if (now.position().isAfter(position)) {
        position = now.position();
        limit = limit(step);
      } else if (limit.isOver()) {
        throw new DeadlineException(
            "the standby's replay stands still at %s: read its log, or run 'ec2cluster standby start --reclone', then run this again"
                .formatted(position));
      }
      step.progress(
          "applying the source's WAL; files left: %d"
              .formatted(Math.max(1, end - source.segmentOf(position))));
      hurry(now);
      step.time().sleep(Duration.ofMillis(200));
    }
    // The promotion replays what is on the disk, and takes a failed fetch for the archive's end.
    for (long segment = source.segmentOf(replay().position()); segment < end; segment++) {
      source.fetch(source.name(segment));
    }
  }

  private TimeLimit limit(StepContext step) {
    return TimeLimit.of(step.time(), server.startTimeout(), "postgres.start-timeout");
  }

  private boolean hasAll(Replay now, long end, Optional<ShutdownNote> shutdown) {
    return shutdown.isPresent()
        ? now.position().isAfter(shutdown.get().checkpoint())
        : now.starved() && source.segmentOf(now.position()) + UNFINISHED >= end;
  }

  /** A reload ends the server's pause between two looks at the archive. */
  private void hurry(Replay now) throws InterruptedException {
    if (now.paused() && StandbyLimits.lacking(server).isPresent()) {
      RoleReset.init(engine, server.context());
    } else if (now.paused()) {
      server.sql().execute("SELECT pg_wal_replay_resume();");
    } else if (now.starved()) {
      server.control().reload();
    }
  }

  private Replay replay() throws InterruptedException {
    return Replay.ask(server)
        .orElseThrow(() ->
            new EnvironmentException(
                "the standby's server does not answer: read its log, then run this again"));
  }
}
