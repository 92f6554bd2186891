package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Iterables;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/** One look at the repository that a standby cluster follows. */
public final class SourceRepository {
  /** The note that says where the log of a stopped cluster ends. */
  public static final String STOPPED = "stopped";

  private final Server server;
  private final BackupSurvey survey;
  private final RestorePath latest;
  private final Optional<TimelineNote> timelineNote;

  private SourceRepository(
      Server server, BackupSurvey survey, Optional<TimelineNote> timelineNote) {
    this.server = server;
    this.survey = survey;
    this.latest = Iterables.getLast(survey.routes());
    this.timelineNote = timelineNote;
  }

  /** Refuses a location from which nothing can be restored. */
  public static SourceRepository read(Server server, String location) throws InterruptedException {
    return of(server, Stanza.read(server, location));
  }

  /** The same for data with this system identifier, which the source may have upgraded since. */
  public static SourceRepository readFor(Server server, String location, String identity)
      throws InterruptedException {
    Stanza current = Stanza.read(server, location);
    return of(
        server,
        current.generations().reversed().stream()
            .filter(generation -> generation.identity().equals(Optional.of(identity)))
            .findFirst()
            .orElse(current));
  }

  private static SourceRepository of(Server server, Stanza stanza) throws InterruptedException {
    if (!stanza.backups().isEmpty()) {
      Archive archive = stanza.archive(false);
      Optional<TimelineNote> note = archive.read(TimelineNote.NAME).flatMap(TimelineNote::parse);
      BackupSurvey survey = BackupSurvey.of(server, stanza, archive, OptionalInt.empty());
      if (note.isPresent() && !note.get().isOutdated(survey.log(), stanza.now())) {
        survey = along(survey, note.get().timeline());
      }
      if (!survey.routes().isEmpty()) {
        return new SourceRepository(server, survey, note);
      }
    }
    String location = stanza.location();
    throw new RefusedException(
        "postgres.standby.from: found no usable backup in %s, expected the backup.to of another cluster. Correct it, or run 'ec2cluster backup now' there"
            .formatted(location));
  }

  private static BackupSurvey along(BackupSurvey all, int timeline) throws InterruptedException {
    return new BackupSurvey(
        all.stanza(),
        all.backups(),
        all.archive(),
        all.log(),
        all.commits(),
        RestorePath.all(
            all.backups(),
            all.log(),
            OptionalInt.of(timeline),
            (history, first, last) -> Optional.empty()));
  }

  /**
   * What {@code backup.to} has of a time when this cluster took writes.
   *
   * @param mark see {@link Site#REPLACED}; blank without one
   */
  public record Past(int highestTimeline, String mark) {
    /** Empty if the cluster has never taken writes. */
    public static Optional<Past> find(Server server) throws InterruptedException {
      Stanza own = Stanza.read(server, new PgBackRest(server).to());
      if (own.identity().isEmpty()) {
        return Optional.empty();
      }
      Archive archive = own.archive(false);
      return Optional.of(
          new Past(
              archive.log(own.segmentSize(), server.context().time()).highestTimeline(),
              archive.read(Site.REPLACED).orElse("")));
    }
  }

  public String location() {
    return survey.stanza().location();
  }

  /** The source's name. */
  public String stanza() {
    return survey.stanza().name();
  }

  /** The system identifier of the source's data. */
  public String identity() {
    return survey.stanza().identity().orElseThrow();
  }

  /** Refuses a source of another major version. */
  public void requireSameVersion() {
    survey.stanza().requireSameVersion();
  }

  /** What the source's primary has last said of its timeline. */
  public Optional<TimelineNote> timelineNote() {
    return timelineNote;
  }

  /** Whether a timeline above the source's own is known to be one that it has never followed. */
  public boolean hasAbandoned(int timeline) {
    return timeline > history().timeline()
        && timelineNote.filter(note -> note.rulesOut(timeline)).isPresent();
  }

  /**
   * Whether a timeline has segments that the source's primary has neither named nor ruled out yet.
   */
  public boolean awaitsNote() {
    return timelineNote.isPresent()
        && survey.log().timelines().stream()
            .anyMatch(one -> one > Math.max(timelineNote.get().highest(), history().timeline()));
  }

  /** That of the source's own last timeline of which it has archived a segment. */
  public TimelineHistory history() {
    return latest.history();
  }

  /** The highest timeline of which there is any trace. */
  public int highestTimeline() {
    return survey.log().highestTimeline();
  }

  public long segmentSize() {
    return survey.stanza().segmentSize();
  }

  public long segmentOf(Lsn position) {
    return survey.log().segmentOf(position);
  }

  /** The number in a segment's name. */
  public long number(String name) {
    return survey.log().number(name);
  }

  public String name(int timeline, long segment) {
    return survey.log().name(timeline, segment);
  }

  /** The name under which a standby reads a segment. */
  public String name(long segment) {
    return survey.log().name(history(), segment);
  }

  private RangeSet<Long> segments() {
    return survey.log().along(history());
  }

  /** The segment after the last one. */
  public long end() {
    return segments().span().upperEndpoint();
  }

  /** The first segment that a replay from a position finds missing. */
  public long endFrom(Lsn position) {
    Range<Long> series = segments().rangeContaining(segmentOf(position));
    return series == null ? segmentOf(position) : series.upperEndpoint();
  }

  /** Whether a replay from a position gets as far as one from the newest backup. */
  public boolean leadsOn(Lsn position) {
    return endFrom(position) >= latest.end();
  }

  /** When the first segment from this one on was archived; empty if there is none. */
  public Optional<Instant> archivedAt(long first) throws InterruptedException {
    RangeSet<Long> later = segments().subRangeSet(Range.atLeast(first));
    return later.isEmpty()
        ? Optional.empty()
        : survey.archive().archivedAt(name(later.span().lowerEndpoint()));
  }

  /** Puts an archived segment into this node's pg_wal. */
  public void fetch(String name) throws InterruptedException {
    Path log = server.data().path().resolve("pg_wal");
    // The server must not read half a file.
    Path arriving = log.resolve("archive_status").resolve(name);
    server
        .programs()
        .require(
            new PgBackRest(server).get(location(), stanza(), arriving),
            "fetching " + name + " from " + location());
    OwnedFiles.rename(arriving, log.resolve(name));
  }

  /** A note's text; blank without one. */
  public String note(String name) throws InterruptedException {
    return survey.archive().read(name).orElse("");
  }

  /**
   * Puts the newest backup in the place of the stopped server's data, which is kept aside.
   *
   * @param catchesUp whether the archived WAL is replayed first, while no client can connect. The
   *     backup alone has the users and passwords of its own time
   * @param finish is given the folder before anything can start there
   */
  public void install(boolean catchesUp, StagedDataDirectory.Filling finish, StepContext step)
      throws InterruptedException {
    PostgresBackups backups = new PostgresBackups(() -> server);
    Path folder = server.files().sibling(server.data().path(), "ec2cluster-restore");
    StagedDataDirectory data = new StagedDataDirectory(server);
    data.requireNoMountPoint();
    backups.discard();
    BackupRepository.requireRoom(latest.set().backup(), backups.folder(), 0);
    try (ScratchServer scratch =
        new ScratchServer(server, survey.stanza(), ScratchServer.Purpose.REPLACEMENT, folder)) {
      Recovery recovery = new Recovery(server, survey, scratch, Optional.empty(), step);
      RestorePath route = recovery.unpack(survey.routesTo(Optional.empty(), false, step));
      if (catchesUp) {
        scratch.guard(() -> recovery.replayWithoutPromotion(route));
      }
      scratch.release();
      OwnedFiles.deleteTree(scratch.data().resolve("recovery.signal"));
      finish.fill(scratch.data());
      LogVolume.keep(server, scratch.data(), step);
      data.replaceWith(scratch.data(), false, step);
    } finally {
      backups.discard();
    }
  }
}
