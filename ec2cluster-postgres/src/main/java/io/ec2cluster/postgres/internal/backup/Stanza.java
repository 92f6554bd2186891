package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.server.PgBackRest;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Backups.Catalog;
import io.ec2cluster.spi.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a location holds for one cluster, as {@code pgbackrest info} reports it. Only reads. */
final class Stanza {
  private static final Duration INFO_TIMEOUT = Duration.ofSeconds(15);

  /** The codes for "ok", "missing stanza path" and "no valid backups" (source, info.c). */
  private static final Set<String> READABLE = Set.of("0", "1", "2");

  /** "missing stanza data": damage, unless the stanza's folder is empty. */
  private static final String NO_INFO = "3";

  /** How a history ends if its timeline began at a recovery target (source, xlogrecovery.c). */
  private static final Pattern BY_RESTORE =
      Pattern.compile("(?m:^)(?>.*?\t(?:before|after|at restore point) ).*+\\s*+$");

  private final Server server;
  private final String location;
  private final PgBackRestJson info;

  private Stanza(Server server, String location, PgBackRestJson info) {
    this.server = server;
    this.location = location;
    this.info = info;
  }

  /** Reads a location. Refuses one that is unreadable, or that this cluster must not write to. */
  static Stanza read(Server server, String location) throws InterruptedException {
    PgBackRest program = new PgBackRest(server);
    if (location.startsWith("/") && !Files.isDirectory(Path.of(location))) {
      // A volume that is not mounted must not look like an empty repository.
      throw new EnvironmentException(
          "the folder %s of the backups is missing: mount it, or make it for the user '%s'"
              .formatted(location, server.layout().user()));
    }
    List<PgBackRestJson> all =
        PgBackRestJson.parse(ask(server, location, "--output=json", "info")).all();
    for (PgBackRestJson stanza : all) {
      String code = stanza.at("status", "code").text();
      if (!READABLE.contains(code)
          && !(code.equals(NO_INFO)
              && files(server, location, "backup/" + stanza.at("name").text(), "^[^.]")
                  .all()
                  .isEmpty())) {
        throw new EnvironmentException(
            "the backups in %s cannot be read: %s"
                .formatted(
                    location,
                    stanza.at("repo", "0", "status", "message").text().replaceAll("\\s+", " ")));
      }
    }
    List<String> names = all.stream().map(stanza -> stanza.at("name").text()).toList();
    boolean own = location.equals(program.to());
    if (names.size() > 1 || (own && !Set.of(program.stanza()).containsAll(names))) {
      throw new RefusedException(
          "%s holds the backups of %s, and this cluster is '%s': give each cluster a location of its own. A new cluster starts from another's with backup.from; nothing overrides this"
              .formatted(location, names, program.stanza()));
    }
    return new Stanza(
        server, location, all.stream().findFirst().orElse(new PgBackRestJson("", Map.of())));
  }

  private static String ask(Server server, String location, String... arguments)
      throws InterruptedException {
    Command command = new PgBackRest(server).command(location, arguments).within(INFO_TIMEOUT);
    return server.programs().require(command, "reading the backups in " + location).output();
  }

  String location() {
    return location;
  }

  String name() {
    return info.at("name").text();
  }

  /** The system identifier of the data that it takes; empty if it was never created. */
  Optional<String> identity() {
    return last(info.at("db")).map(data -> data.at("system-id").text());
  }

  private static Optional<PgBackRestJson> last(PgBackRestJson list) {
    return list.all().stream().reduce((earlier, later) -> later);
  }

  List<Backup> backups() {
    return info.at("backup").all().stream().map(Stanza::backup).toList();
  }

  private static Backup backup(PgBackRestJson one) {
    // The end is reported in whole seconds, so the next second is the first that is sure to follow
    // it.
    return new Backup(
        one.at("label").text(),
        one.at("type").text(),
        one.at("timestamp", "start").time(),
        one.at("timestamp", "stop").time().plusSeconds(1),
        one.at("info", "size").number());
  }

  /** The name of the newest log file; empty if there is none. */
  String newestLog() {
    return last(info.at("archive")).map(archive -> archive.at("max").text()).orElse("");
  }

  private String archive() {
    return "archive/%s/%s"
        .formatted(name(), last(info.at("archive")).orElseThrow().at("id").text());
  }

  Catalog catalog() throws InterruptedException {
    List<Backup> backups = backups();
    Stream<Instant> ends = backups.stream().map(Backup::finished);
    if (!backups.isEmpty() && !newestLog().isEmpty()) {
      // Log files lie in folders that are named by their first 16 digits.
      PgBackRestJson newest =
          files(
              server,
              location,
              archive() + "/" + newestLog().substring(0, 16),
              "^" + newestLog() + "-");
      ends = Stream.concat(ends, newest.all().stream().map(file -> file.at("time").time()));
    }
    return new Catalog(backups, ends.max(Comparator.naturalOrder()));
  }

  /** Whether the archive of this cluster has log files or folders for them. */
  boolean hasLog(String cluster) throws InterruptedException {
    return !files(server, location, "archive/" + cluster, "^[0-9]").all().isEmpty();
  }

  private static PgBackRestJson files(Server server, String location, String folder, String filter)
      throws InterruptedException {
    return PgBackRestJson.parse(
        ask(server, location, "--output=json", "--filter=" + filter, "repo-ls", folder));
  }

  /**
   * The timeline that the cluster was on at a time, or that continues it. One that a later restore
   * has begun would skip that time. A replica that somebody promoted by hand archives a history
   * too, which the cluster never followed.
   *
   * @param highest the primary's timeline, if that is known
   */
  TimelineHistory timelineAt(Optional<Instant> time, OptionalInt highest)
      throws InterruptedException {
    TimelineHistory found =
        TimelineHistory.none(timeline(info.at("backup", "0", "archive", "start").text()));
    for (Map.Entry<String, PgBackRestJson> file :
        new TreeMap<>(files(server, location, archive(), "^[0-9A-F]{8}\\.history$").members())
            .entrySet()) {
      int timeline = timeline(file.getKey());
      if (timeline > highest.orElse(timeline)
          || isPassedOver(timeline, file.getValue().at("time").time())) {
        continue;
      }
      String content = ask(server, location, "repo-get", archive() + "/" + file.getKey());
      if (time.filter(file.getValue().at("time").time()::isAfter).isPresent()
          && beganAtTarget(content)) {
        break;
      }
      found = TimelineHistory.parse(timeline, content);
    }
    return found;
  }

  /** Whether the primary has taken a backup on a lower timeline after this one began. */
  private boolean isPassedOver(int timeline, Instant began) {
    return info.at("backup").all().stream()
        .filter(one -> one.at("timestamp", "start").time().isAfter(began))
        .anyMatch(one -> timeline(one.at("archive", "start").text()) < timeline);
  }

  static boolean beganAtTarget(String history) {
    return BY_RESTORE.matcher(history).find();
  }

  static int timeline(String fileName) {
    return Integer.parseInt(fileName.substring(0, 8), 16);
  }

  /** The newest backup before a time that lies on the way to a timeline. */
  Backup backupFor(TimelineHistory history, Optional<Instant> time) {
    return info.at("backup").all().stream()
        .filter(one -> leadsTo(one, history))
        .map(Stanza::backup)
        .filter(one -> time.filter(one.finished()::isAfter).isEmpty())
        .reduce((older, newer) -> newer)
        .orElseThrow(
            () ->
                new RefusedException(
                    "no backup in %s leads to that time, which was on timeline %d: see 'ec2cluster backup list', and choose a later one"
                        .formatted(location, history.timeline())));
  }

  private static boolean leadsTo(PgBackRestJson backup, TimelineHistory history) {
    int timeline = timeline(backup.at("archive", "stop").text());
    Lsn end = Lsn.parse(backup.at("lsn", "stop").text());
    return timeline == history.timeline()
        || history.endOf(timeline).filter(fork -> !end.isAfter(fork)).isPresent();
  }
}
