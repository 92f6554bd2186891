package io.ec2cluster.postgres.internal.standby;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.postgres.internal.backup.SourceArchive;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Whether a standby may replace its source.
 *
 * @param archive the one that takes the mark; empty if it cannot be read
 * @param repository empty if no more WAL can be had from it
 * @param shutdown the proof that the source has stopped
 * @param doubt why there is none
 */
record SourceVerdict(
    Optional<SourceArchive> archive,
    Optional<SourceRepository> repository,
    Optional<ShutdownNote> shutdown,
    String doubt) {
  /** Refuses a source that is seen to run, and a loss that is not accepted. */
  static SourceVerdict require(StandbySource source, boolean acceptsLoss)
      throws InterruptedException {
    Optional<Replay> replay = Replay.ask(source.server());
    requireSilence(source, replay);
    SourceVerdict verdict = of(source, replay);
    if (verdict.isUpgraded(source.server()) && !acceptsLoss) {
      throw new RefusedException(StandbyLag.upgradedSource(source));
    }
    if (verdict.shutdown().isEmpty() && !acceptsLoss) {
      throw new RefusedException(
          "the source is not known to have stopped: %s. Run 'ec2cluster leave --last' there. If it is lost, add --accept-data-loss, which gives up the changes that have not arrived here%s"
              .formatted(
                  verdict.doubt(),
                  replay
                      .flatMap(Replay::lastCommit)
                      .map(at ->
                          "; the last commit here is of "
                              + BackupHealth.age(at, source.server().context().time().now()))
                      .orElse("")));
    }
    return verdict;
  }

  /** Whether the source's data is no longer the standby's. */
  boolean isUpgraded(Server server) throws InterruptedException {
    return archive.isPresent()
        && !archive.get().identity().equals(server.data().control().systemIdentifier());
  }

  /** A server that refuses this node may be the primary. */
  private static void requireSilence(StandbySource source, Optional<Replay> replay)
      throws InterruptedException {
    Optional<String> sign =
        source.ask().values().stream()
            .filter(one ->
                one.answer() != Standing.Answer.NO && !one.role().equals(Optional.of(Role.REPLICA)))
            .map(Standing::description)
            .findFirst()
            .or(() -> replay.flatMap(Replay::sender).map("this node streams from %s"::formatted));
    if (sign.isPresent()) {
      throw serving(sign.get());
    }
  }

  private static RefusedException serving(String sign) {
    return new RefusedException(
        "the source still serves (%s): run 'ec2cluster leave --last' there. Nothing overrides this; 'ec2cluster standby detach' makes an independent copy"
            .formatted(sign));
  }

  private static SourceVerdict of(StandbySource source, Optional<Replay> replay)
      throws InterruptedException {
    Server server = source.server();
    String identity = server.data().control().systemIdentifier();
    SourceArchive archive;
    try {
      archive = source.archive();
      if (!archive.identity().equals(identity)
          && !SourceArchive.hasHad(server, source.from(), identity)) {
        return withoutWal(Optional.empty(), source.from() + " belongs to another cluster now");
      }
    } catch (EnvironmentException | RefusedException unreadable) {
      return withoutWal(Optional.empty(), String.valueOf(unreadable.getMessage()));
    }
    if (Mark.isForeign(server, archive.mark())) {
      throw new RefusedException(StandbyLag.replacedSource(archive.mark()));
    }
    SourceRepository repository;
    try {
      repository = source.readForData();
    } catch (EnvironmentException | RefusedException unreadable) {
      return withoutWal(Optional.of(archive), String.valueOf(unreadable.getMessage()));
    }
    Optional<String> obstacle =
        replay.isPresent() ? replay.get().obstacle(server, repository) : Optional.empty();
    if (!archive.identity().equals(identity)) {
      // No fresh copy can help, because the source's backups are of another version.
      return new SourceVerdict(
          Optional.of(archive),
          Optional.of(repository)
              .filter(own -> obstacle.isEmpty() && own.identity().equals(identity)),
          Optional.empty(),
          "the source has had a major upgrade");
    }
    if (repository.awaitsNote()) {
      throw new RefusedException(
          "%s has a new timeline, and the source has not said yet whether that is its own. Run this again: without its word, the timeline counts as the source's after two minutes"
              .formatted(source.from()));
    }
    if (obstacle.isPresent()) {
      throw new RefusedException(
          "this standby cannot get the source's last changes, because %s. Run 'ec2cluster standby start --reclone' first"
              .formatted(obstacle.get()));
    }
    return new SourceVerdict(
        Optional.of(archive),
        Optional.of(repository),
        ShutdownNote.find(repository)
            .filter(note -> replay.map(Replay::received).filter(note::isPassedBy).isEmpty()),
        source.from() + " has no note of its shutdown");
  }

  private static SourceVerdict withoutWal(Optional<SourceArchive> archive, String why) {
    return new SourceVerdict(archive, Optional.empty(), Optional.empty(), why);
  }

  /**
   * Refuses a source whose archive still grows. One that takes writes archives a segment within
   * each {@code archive_timeout}, which is taken to be the same as here.
   */
  void requireQuiet(StandbySource source, StepContext step) throws InterruptedException {
    if (archive.isEmpty() || shutdown.isPresent()) {
      return;
    }
    String seconds =
        source
            .server()
            .sql()
            .rows("SELECT setting FROM pg_settings WHERE name = 'archive_timeout';")
            .getFirst()
            .getFirst();
    Duration window = Duration.ofSeconds(Math.min(Long.parseLong(seconds), 300) + 5);
    Instant now = step.time().now();
    Instant until = Comparators.min(archive.get().lastArchived().orElse(now), now).plus(window);
    do {
      step.progress(
          "watching until %s whether the source still archives"
              .formatted(until.truncatedTo(ChronoUnit.SECONDS)));
      step.time().sleep(Duration.ofSeconds(until.isAfter(now) ? 2 : 0));
      now = step.time().now();
      if (!archive.get().lastSegments().containsAll(source.archive().lastSegments())) {
        throw serving("it has just archived more WAL");
      }
    } while (until.isAfter(now));
  }
}
