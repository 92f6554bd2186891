package io.ec2cluster.postgres.internal.replication;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Position;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Spares a standby the login by which it learns its own timeline, because clients wait for that in
 * a handover. A running standby leaves a timeline only for a later one, whose history it stores
 * first. Until then its walsender reports what SQL does (source, {@code GetStandbyFlushRecPtr}).
 */
final class StandbyTimelineCache {
  /** For the whole process, because an agent makes its nodes anew. */
  private static final Cache<Run, Boolean> CONFIRMED =
      CacheBuilder.newBuilder().expireAfterAccess(Duration.ofMinutes(2)).build();

  /** One run of a server, while this is the newest timeline that it knows of. */
  private record Run(Path data, long pid, int timeline) {}

  private StandbyTimelineCache() {}

  /**
   * The standby's position.
   *
   * @param status what SQL has just reported
   * @param walsender logs in and asks
   */
  static Optional<Position> position(
      Server server, CandidateStatus status, Supplier<Optional<Position>> walsender) {
    Optional<PostmasterPidFile> postmaster = server.processes().postmaster();
    if (postmaster.isEmpty() || status.position().isEmpty() || status.replaysOwnLog()) {
      return walsender.get();
    }
    Run run = new Run(server.data().path(), postmaster.get().pid(), server.data().newestHistory());
    Position expected = status.position().get().on(run.timeline());
    if (CONFIRMED.getIfPresent(run) != null) {
      return Optional.of(expected);
    }
    Optional<Position> reported = walsender.get();
    if (reported
        .filter(at -> at.timeline() == run.timeline() && at.reaches(expected))
        .isPresent()) {
      CONFIRMED.put(run, true);
    }
    return reported;
  }
}
