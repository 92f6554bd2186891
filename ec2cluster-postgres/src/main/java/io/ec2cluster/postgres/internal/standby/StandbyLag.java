package io.ec2cluster.postgres.internal.standby;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far a standby cluster is behind. The lag is the time for which the oldest archived segment
 * has waited to be applied. The age of the last commit would also grow while the source is idle.
 *
 * @param bytes how much is archived or streamed, and not applied
 */
record StandbyLag(String text, OptionalLong bytes, List<HealthFinding> findings) {
  /** Empty if the server does not answer. */
  static Optional<StandbyLag> measure(Server server, StandbySignal signal)
      throws InterruptedException {
    try {
      StandbySource source = StandbySource.of(server, signal);
      Optional<SourceRepository> followed = source.readUnlessUpgraded();
      if (followed.isEmpty()) {
        return Optional.of(
            new StandbyLag(
                "cannot follow",
                OptionalLong.empty(),
                List.of(HealthCheck.STANDBY_BEHIND.saying(upgradedSource(source)))));
      }
      SourceRepository repository = followed.get();
      // Asked last, so that what is archived meanwhile does not count as lag.
      Optional<Replay> replay = Replay.ask(server);
      return replay.isEmpty()
          ? Optional.empty()
          : Optional.of(of(source, repository, replay.get()));
    } catch (EnvironmentException | RefusedException | UsageException unknown) {
      return Optional.of(
          new StandbyLag(
              "its lag is not known",
              OptionalLong.empty(),
              List.of(
                  HealthCheck.STANDBY_BEHIND.saying(
                      "the standby's lag is not known: " + unknown.getMessage()))));
    }
  }

  private static StandbyLag of(StandbySource source, SourceRepository repository, Replay replay)
      throws InterruptedException {
    Server server = source.server();
    PostgresSettings.Standby settings = source.settings();
    Instant now = server.context().time().now();
    Duration lag =
        repository
            .archivedAt(repository.segmentOf(replay.position()))
            .map(since -> Comparators.max(Duration.ZERO, Duration.between(since, now)))
            .orElse(Duration.ZERO);
    Optional<String> obstacle = replay.obstacle(server, repository);
    List<HealthFinding> findings = new ArrayList<>();
    if (obstacle.isPresent()) {
      findings.add(
          HealthCheck.STANDBY_BEHIND.saying(
              "the standby cannot follow, because %s: run 'ec2cluster standby start'"
                  .formatted(obstacle.get())));
    } else if (lag.compareTo(settings.delay().plus(settings.maxLag())) > 0) {
      findings.add(
          HealthCheck.STANDBY_BEHIND.saying(
              "the standby lags by %s: %s"
                  .formatted(
                      Durations.round(lag),
                      replay.paused()
                          ? StandbyLimits.lacking(server)
                              .orElse("resume its replay with SELECT pg_wal_replay_resume()")
                          : HealthCheck.STANDBY_BEHIND.remedy())));
    }
    String mark = repository.note(Site.REPLACED);
    if (Mark.isForeign(server, mark)) {
      findings.add(HealthCheck.STANDBY_BEHIND.saying(replacedSource(mark)));
    }
    // The server connects only once it has applied the whole archive, which a delay puts off.
    if (replay.sender().isEmpty() && !settings.stream().isEmpty() && settings.delay().isZero()) {
      findings.add(
          HealthCheck.STANDBY_NOT_STREAMING.found(
              "the standby does not stream from " + String.join(", ", settings.stream())));
    }
    Lsn end =
        Comparators.max(new Lsn(repository.end() * repository.segmentSize()), replay.received());
    return new StandbyLag(
        (obstacle.isPresent() ? "cannot follow" : "lag " + Durations.round(lag))
            + (settings.delay().isZero() ? "" : ", delay " + Durations.text(settings.delay()))
            + replay.sender().map(", streams from %s"::formatted).orElse(", reads the archive")
            + replay
                .lastCommit()
                .map(at -> ", last commit " + BackupHealth.age(at, now))
                .orElse(""),
        OptionalLong.of(end.bytesAheadOf(replay.position())),
        List.copyOf(findings));
  }

  /** What to say of a source whose data is no longer the standby's. */
  static String upgradedSource(StandbySource source) {
    return "the standby cannot follow, because %s has other data now, as after a major upgrade. A new standby cluster with the source's version gets all that is archived there. If the source is lost, 'ec2cluster standby promote --accept-data-loss' makes this one take writes, without the changes since the upgrade"
        .formatted(source.from());
  }

  /** What to say of a source that has another standby's mark. */
  static String replacedSource(String mark) {
    return "the source was replaced by its standby %s: set postgres.standby.from to that, and run 'ec2cluster standby start'"
        .formatted(mark.lines().findFirst().orElse(""));
  }
}
