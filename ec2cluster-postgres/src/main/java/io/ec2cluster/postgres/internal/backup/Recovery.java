package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.backup.CommitFinder.Commit;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Backups.DamageException;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Brings a {@link ScratchServer} to a time or to the latest state, and checks that it got there.
 */
final class Recovery {
  /** From this version on the server reads ahead, and may meet damage that lies past its target. */
  private static final int READS_AHEAD = 15;

  private static final DateTimeFormatter TARGET =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final String REACHED =
      """
      SELECT pg_last_wal_replay_lsn(), coalesce('the commit of ' || pg_last_xact_replay_timestamp(), 'its own end'),
        pg_walfile_name(pg_current_wal_lsn());
      """;

  /** DROP DATABASE marks a database and deletes its files before it commits (dbcommands.c). */
  private static final String HALF_DROPPED =
      """
      SELECT quote_ident(datname) FROM pg_database d WHERE datconnlimit = -2
        OR (dattablespace = 1663 AND pg_stat_file('base/' || d.oid, true) IS NULL);
      """;

  private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(10);
  private static final int LINES_SHOWN = 5;

  private final Server node;
  private final BackupSurvey survey;
  private final ScratchServer scratch;
  private final Optional<Instant> time;
  private final StepContext step;
  private Optional<String> damagedSegment = Optional.empty();
  private int reserved;

  Recovery(
      Server node,
      BackupSurvey survey,
      ScratchServer scratch,
      Optional<Instant> time,
      StepContext step) {
    this.node = node;
    this.survey = survey;
    this.scratch = scratch;
    this.time = time;
    this.step = step;
  }

  /** Lets the restored data begin a higher timeline than this one, which the archive may lack. */
  void skipTimeline(long highest) {
    reserved = Math.toIntExact(highest);
  }

  /** Unpacks the first backup that is not damaged. */
  RestorePath unpack(List<RestorePath> routes) throws InterruptedException {
    for (RestorePath route : routes.subList(0, routes.size() - 1)) {
      try {
        unpack(route.set());
        return route;
      } catch (DamageException damage) {
        step.note("an earlier backup is used instead: " + damage.getMessage());
      }
    }
    unpack(Iterables.getLast(routes).set());
    return Iterables.getLast(routes);
  }

  private void unpack(BackupSet set) throws InterruptedException {
    step.progress(
        "restoring backup %s, %d MB".formatted(set.id(), set.backup().bytes() / 1_000_000));
    CommandResult result = scratch.unpack(set);
    if (!result.succeeded()) {
      throw failure(
          set,
          "restoring backup %s failed: %s".formatted(set.id(), result.lastWords(LINES_SHOWN)),
          RecoveryLog.DAMAGE.matcher(result.errors()).find());
    }
  }

  private EnvironmentException failure(BackupSet set, String message, boolean damage) {
    return damage
        ? new DamageException(message, survey.chainOf(set))
        : new EnvironmentException(message);
  }

  /** Lets the recovery read the segment that this node's stopped server was writing. */
  void addUnfinishedSegment(RestorePath route) throws InterruptedException {
    Path segment =
        node.data()
            .path()
            .resolve("pg_wal")
            .resolve(survey.log().name(route.history(), route.end()));
    if (route.span().latest() && Files.exists(segment)) {
      scratch.addSegment(segment);
    }
  }

  /** Replays the log over the unpacked backup, and leaves the server running. */
  void replay(RestorePath route) throws InterruptedException {
    RecoveryLog log =
        recover(
            route,
            time.map(at -> Map.of("recovery_target_time", TARGET.format(at))).orElse(Map.of()));
    Optional<Long> damaged = log.damagedSegment(survey.log(), route.end());
    if (damaged.isPresent()) {
      stopBeforeDamage(route, damaged.get());
    } else if (log.endedBeforeTarget()) {
      // Only a later commit stops a recovery to a time.
      Optional<Lsn> replayed = log.lastRecord();
      if (replayed.isEmpty() || !route.proves(time.orElseThrow())) {
        throw survey.notReached(time, log.lastWords());
      }
      Lsn last = replayed.get();
      requireStarted(recover(route, Map.of("recovery_target_lsn", last.toString())));
    } else {
      requireStarted(log);
      requireEnd(route);
    }
    List<String> reached = query(REACHED).get(0);
    if (time.isPresent() && !query(HALF_DROPPED).isEmpty()) {
      stopBeforeDrop(route, Lsn.parse(reached.get(0)));
    }
    step.note("backup %s was restored, up to %s".formatted(route.set().id(), reached.get(1)));
    if (route.set().hasDamagedPages()) {
      step.note("pages in that backup have wrong checksums");
    }
  }

  /**
   * Replays the log up to its last segment, and leaves the server stopped and in recovery. At its
   * next start it admits nobody until it is that far again (documentation, "Hot Standby"). If
   * damage or a new tablespace is in the way, the data is that of the backup.
   */
  void replayWithoutPromotion(RestorePath route) throws InterruptedException {
    long last = route.end() - 1;
    if (last <= survey.log().segmentOf(route.set().stop())) {
      return;
    }
    Lsn target = new Lsn(last * survey.stanza().segmentSize());
    RecoveryLog log =
        attempt(
            route,
            Map.of("recovery_target_lsn", target.toString(), "recovery_target_action", "shutdown"));
    if (log.reachedTarget()) {
      return;
    }
    // Up to version 12 a server that does not reach its target is promoted.
    if (!scratch.isRunning()
        && !log.endedBeforeTarget()
        && !log.metNewTablespace()
        && log.damagedSegment(survey.log(), route.end()).isEmpty()) {
      throw new EnvironmentException(
          "replaying the archived WAL has failed; run this again: " + log.lastWords());
    }
    step.note("the archived WAL cannot be replayed in advance: " + log.lastWords());
    unpack(route.set());
  }

  /** The name of the segment, if its damage has made {@link #replay} fail. */
  Optional<String> damagedSegment() {
    return damagedSegment;
  }

  private RecoveryLog recover(RestorePath route, Map<String, String> target)
      throws InterruptedException {
    RecoveryLog log = attempt(route, target);
    if (log.metNewTablespace()) {
      throw new RefusedException(
          "a tablespace was created after backup %s had begun, and the restored server would write into its folder. Take a new backup, choose an earlier time, or use --into on a machine without data"
              .formatted(route.set().id()));
    }
    return log;
  }

  private RecoveryLog attempt(RestorePath route, Map<String, String> target)
      throws InterruptedException {
    Map<String, String> settings = new HashMap<>(target);
    int timeline = route.history().timeline();
    // A number needs a history, which is missing if the timeline is older than the archive.
    if (timeline != route.set().timeline()) {
      settings.put("recovery_target_timeline", Integer.toString(timeline));
    } else if (node.layout().hasStandbySignal()) {
      settings.put("recovery_target_timeline", "current");
    }
    if (!target.isEmpty() && node.layout().version() >= READS_AHEAD) {
      settings.put("recovery_prefetch", "off");
    }
    // The server takes the first number without a history (source, findNewestTimeLine).
    List<Path> taken =
        IntStream.rangeClosed(
                timeline + 1,
                Ints.max(reserved, survey.log().highestTimeline(), node.data().newestHistory()))
            .mapToObj(scratch.server().data()::history)
            .toList();
    taken.forEach(history -> node.files().write(history, ""));
    RecoveryLog log =
        scratch.recover(settings, route.end() - survey.log().segmentOf(route.set().start()), step);
    taken.forEach(OwnedFiles::deleteTree);
    return log;
  }

  private void requireStarted(RecoveryLog log) {
    if (!scratch.isRunning()) {
      throw new EnvironmentException("the restored server has failed: " + log.lastWords());
    }
  }

  /** A recovery that lacks a segment just ends there; up to version 12 even before its target. */
  private void requireEnd(RestorePath route) throws InterruptedException {
    List<String> reached = query(REACHED).get(0);
    // The last segment may hold nothing but the middle of a record.
    boolean atEnd = survey.log().segmentOf(Lsn.parse(reached.get(0))) + 2 >= route.end();
    String history =
        OwnedFiles.read(scratch.server().data().history(ArchivedLog.timeline(reached.get(2))));
    if (time.isEmpty() && !atEnd) {
      throw new EnvironmentException(
          "the recovery has ended before the archived WAL does, at "
              + reached.get(1)
              + ". Run this again");
    }
    if (time.isPresent()
        && !ArchivedLog.beganAtTarget(history)
        && !(atEnd && route.proves(time.get()))) {
      throw survey.notReached(time, "It ends at " + reached.get(1));
    }
  }

  /** Goes on only if no more is wanted than what comes before a damaged segment. */
  private void stopBeforeDamage(RestorePath route, long segment) throws InterruptedException {
    ArchivedLog log = survey.log();
    BackupSet set = route.set();
    damagedSegment = Optional.of(log.name(route.history(), segment));
    String damage = "the archived WAL file " + damagedSegment.get() + " is damaged";
    if (segment <= log.segmentOf(new Lsn(set.stop().position() - 1))) {
      throw failure(
          set,
          damage
              + ", and backup %s needs it: choose a time before %s"
                  .formatted(set.id(), set.backup().started()),
          true);
    }
    Optional<Commit> commit =
        survey
            .commits()
            .last(route.history(), log.segmentOf(set.start()), segment - 1, Optional.empty());
    Instant end = Comparators.max(set.covers(), commit.map(Commit::time).orElse(Instant.MIN));
    if (time.map(end::isBefore).orElse(segment < route.end())) {
      throw new EnvironmentException(
          "%s: the last time that can be restored before it is %s".formatted(damage, end));
    }
    stopAt(route, commit);
  }

  /** A recovery to a time has replayed all up to the next commit, which cannot always be undone. */
  private void stopBeforeDrop(RestorePath route, Lsn reached) throws InterruptedException {
    ArchivedLog log = survey.log();
    stopAt(
        route,
        survey
            .commits()
            .last(
                route.history(),
                log.segmentOf(route.set().stop()),
                log.segmentOf(new Lsn(reached.position() - 1)),
                Optional.of(reached)));
    for (List<String> database : query(HALF_DROPPED)) {
      step.notDone(
          "the database %s is unusable, because its DROP had begun by then: to get it back, choose an earlier time"
              .formatted(database.get(0)));
    }
  }

  /** Restores again, and stops right after a commit, or else at the backup's end. */
  private void stopAt(RestorePath route, Optional<Commit> commit) throws InterruptedException {
    step.note("the backup was restored twice, to stop right at the last commit");
    unpack(route.set());
    requireStarted(
        recover(
            route,
            commit
                .map(Commit::position)
                .filter(position -> !route.set().stop().isAfter(position))
                .map(position -> Map.of("recovery_target_lsn", position.toString()))
                .orElse(Map.of("recovery_target", "immediate"))));
  }

  /** Reads every table. */
  void readAll(BackupSet set) throws InterruptedException {
    step.progress("reading every table");
    CommandResult result = scratch.readAll();
    if (!result.succeeded()) {
      throw failure(
          set,
          "reading the tables of backup %s failed: %s"
              .formatted(set.id(), result.lastWords(LINES_SHOWN)),
          Stream.of("invalid page", "could not read block", "could not open file", "missing chunk")
              .anyMatch(result.errors()::contains));
    }
    step.note("every table was read");
  }

  private List<List<String>> query(String sql) throws InterruptedException {
    return scratch.server().sql(QUERY_TIMEOUT).rows(sql);
  }
}
