package io.ec2cluster.postgres.internal.standby;

import com.google.common.primitives.Ints;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.commands.backup.RoleReset;
import io.ec2cluster.internal.plan.NestedPlan;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.StandbyStartOptions;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.backup.TimelineNote;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a standby's agent runs {@code standby start} by itself: the standby has changes that
 * its source has lost in a takeover. After a restore it never does, because the standby may be the
 * last copy of what the restore has discarded.
 */
final class StandbyRewind {
  /** Each attempt disconnects the readers, so a failed one is not repeated at once. */
  private static final Duration PAUSE = Duration.ofMinutes(10);

  private final RoleEngine engine;
  private final Server server;

  StandbyRewind(RoleEngine engine, Server server) {
    this.engine = engine;
    this.server = server;
  }

  /** Holds the standby's timeline during an attempt, and nothing after one that has failed. */
  private static Path attempt(Server server) {
    return new PgBackRest(server).folder().resolve("rewinding");
  }

  private static Optional<Integer> begunOn(Server server) {
    return Optional.ofNullable(Ints.tryParse(OwnedFiles.read(attempt(server)).strip()));
  }

  /** Whether an attempt was cut off, so that the data may lack its {@link StandbySignal}. */
  static boolean isBegun(Server server) {
    return begunOn(server).isPresent();
  }

  /** Called by each command after which no attempt may be continued. */
  static void end(Server server) {
    OwnedFiles.deleteTree(attempt(server));
  }

  /** Empty unless an attempt is due. A source that cannot be read is left to the health checks. */
  Optional<Plan> plan() throws InterruptedException {
    Optional<StandbySignal> signal = StandbySignal.find(server);
    boolean isStandby = signal.isPresent() || (isBegun(server) && server.data().isRewinding());
    if (!isStandby || Departure.find(server).isPresent()) {
      return Optional.empty();
    }
    try {
      StandbySource source =
          signal.isPresent() ? StandbySource.of(server, signal.get()) : StandbySource.of(server);
      SourceRepository repository = source.read();
      TimelineNote.admit(server, repository.history().timeline());
      Optional<Integer> left = timelineToLeave(repository);
      return left.isPresent() && isSafe(source, repository, left.get())
          ? Optional.of(rewinding(left.get()))
          : Optional.empty();
    } catch (EnvironmentException | RefusedException unreadable) {
      return Optional.empty();
    }
  }

  /** A server that somebody has stopped stays down. */
  private Optional<Integer> timelineToLeave(SourceRepository repository)
      throws InterruptedException {
    Optional<Replay> replay = Replay.ask(server);
    if (replay.isEmpty()) {
      return begunOn(server);
    }
    if (!replay.get().isOfSameData(server, repository)
        || !replay.get().hasDiverged(server, repository)) {
      end(server);
      return Optional.empty();
    }
    return hasJustFailed() ? Optional.empty() : Optional.of(Replay.timeline(server));
  }

  private boolean hasJustFailed() {
    return Files.exists(attempt(server))
        && Instant.ofEpochMilli(attempt(server).toFile().lastModified())
            .isAfter(server.context().time().now().minus(PAUSE));
  }

  /**
   * The note speaks only for its own timeline, so archive and primary have to be on that one. A
   * delayed copy is left alone, because a rewind would bring it up to the present.
   */
  private boolean isSafe(StandbySource source, SourceRepository repository, int own)
      throws InterruptedException {
    Optional<TimelineNote> note = repository.timelineNote();
    if (note.isEmpty()
        || note.get().hasRestoreAfter(own)
        || note.get().timeline() != repository.history().timeline()
        || repository.awaitsNote()
        || !source.settings().delay().isZero()
        || !repository.note(Site.REPLACED).isBlank()) {
      return false;
    }
    return source.members().isEmpty()
        || source.ask().values().stream()
            .filter(Standing::isPrimary)
            .map(primary -> primary.position().map(Position::timeline))
            .distinct()
            .toList()
            .equals(List.of(Optional.of((long) note.get().timeline())));
  }

  private Plan rewinding(int timeline) {
    return Plan.builder()
        .step(
            Step.named("follow the source again")
                .description("Keep the changes that the source has lost aside, and follow it again")
                .action(step -> rewind(timeline)))
        .build();
  }

  private void rewind(int timeline) throws InterruptedException {
    server.files().write(attempt(server), timeline + "\n");
    try {
      StandbyStart start = new StandbyStart(engine, server, new StandbyStartOptions(false, false));
      NestedPlan.require(server.context().run(start.plan()));
    } catch (Ec2ClusterException failed) {
      if (StandbySignal.find(server).isPresent()) {
        // The readers keep their standby.
        RoleReset.init(engine, server.context());
        server.files().write(attempt(server), "");
      }
      throw failed;
    }
  }
}
