package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.server.MajorVersionCheck;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.spi.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/** What a location holds for one cluster, as {@code pgbackrest info} reports it. Only reads. */
final class Stanza {
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** The codes for "ok", "missing stanza path" and "no valid backups" (source, info.c). */
  private static final Set<String> READABLE = Set.of("0", "1", "2");

  /** "missing stanza data": damage, unless the stanza's folder is empty. */
  private static final String NO_INFO = "3";

  private static final String REFERENCES = "\"reference\":[";

  private final Server server;
  private final String location;
  private final JsonTree info;
  private final List<BackupSet> backups;

  /** The entry of the data that this object is about. Each {@code stanza-upgrade} adds one. */
  private final Optional<JsonTree> data;

  private Stanza(Server server, String location, JsonTree info, Optional<JsonTree> data) {
    this.server = server;
    this.location = location;
    this.info = info;
    this.data = data;
    this.backups = own("backup").stream().map(BackupSet::of).toList();
  }

  private List<JsonTree> own(String list) {
    return info.at(list).items().stream()
        .filter(item ->
            data.map(entry -> entry.text("id")).equals(Optional.of(item.text("database", "id"))))
        .toList();
  }

  /**
   * The same for each data that has backups here, the oldest first. An upgrade gives the cluster
   * other data, with an archive of its own.
   */
  List<Stanza> generations() {
    return info.at("db").items().stream()
        .map(entry -> new Stanza(server, location, info, Optional.of(entry)))
        .filter(generation -> !generation.backups.isEmpty())
        .toList();
  }

  /** Whether this is about the data that the stanza takes now. */
  boolean isCurrent() {
    return data.map(entry -> entry.text("id"))
        .equals(last(info.at("db")).map(entry -> entry.text("id")));
  }

  /** The backups of all generations. */
  List<BackupSet> allBackups() {
    return generations().stream().flatMap(generation -> generation.backups.stream()).toList();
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
    List<JsonTree> all =
        PgBackRestJson.parse(
            withoutReferences(askOften(server, location, List.of("--output=json", "info"))));
    for (JsonTree stanza : all) {
      String code = stanza.text("status", "code");
      if (!READABLE.contains(code)
          && !(code.equals(NO_INFO)
              && files(server, location, "backup/" + stanza.text("name"), "^[^.]").isEmpty())) {
        throw new EnvironmentException(
            "the backups in %s cannot be read: %s".formatted(location, problemOf(stanza)));
      }
    }
    List<String> names = all.stream().map(stanza -> stanza.text("name")).toList();
    boolean own = location.equals(program.to());
    if (names.size() > 1 || (own && !Set.of(program.stanza()).containsAll(names))) {
      throw new RefusedException(
          "%s holds the backups of %s, and this cluster is '%s': give each cluster a location of its own. A new cluster starts from another's with backup.from; nothing overrides this"
              .formatted(location, names, program.stanza()));
    }
    JsonTree info = all.stream().findFirst().orElse(new JsonTree(null));
    return new Stanza(server, location, info, last(info.at("db")));
  }

  private static String problemOf(JsonTree stanza) {
    return stanza.at("repo").items().stream()
        .findFirst()
        .map(repository -> repository.text("status", "message").replaceAll("\\s+", " "))
        .orElse("");
  }

  /** Each backup lists the labels of all that it builds on, which makes up most of the answer. */
  private static String withoutReferences(String info) {
    StringBuilder rest = new StringBuilder();
    int from = 0;
    for (int list = info.indexOf(REFERENCES); list >= 0; list = info.indexOf(REFERENCES, from)) {
      rest.append(info, from, list + REFERENCES.length());
      int end = info.indexOf(']', list);
      from = end < 0 ? info.length() : end;
    }
    return rest.append(info, from, info.length()).toString();
  }

  private static String ask(Server server, String location, Duration timeout, String... arguments)
      throws InterruptedException {
    Command command = new PgBackRest(server).command(location, arguments).within(timeout);
    return server.programs().require(command, reading(location)).output();
  }

  /** The same for the questions of every quick look. */
  static String askOften(Server server, String location, List<String> arguments)
      throws InterruptedException {
    Command command =
        new PgBackRest(server).command(location, arguments.toArray(String[]::new)).within(TIMEOUT);
    return ServerPrograms.require(command, reading(location), server.programs().runOften(command))
        .output();
  }

  private static String reading(String location) {
    return "reading the backups in " + location;
  }

  String ask(Duration timeout, String... arguments) throws InterruptedException {
    return ask(server, location, timeout, arguments);
  }

  String ask(String... arguments) throws InterruptedException {
    return ask(TIMEOUT, arguments);
  }

  String location() {
    return location;
  }

  String name() {
    return info.text("name");
  }

  /** The system identifier of the data that it takes; empty if it was never created. */
  Optional<String> identity() {
    return data.map(entry -> entry.text("system-id"));
  }

  /** The major version of that data. */
  Optional<String> version() {
    return data.map(entry -> entry.text("version"));
  }

  /** Refuses data of another major version than this node's. */
  void requireSameVersion() {
    version()
        .ifPresent(found -> MajorVersionCheck.require(server, "the backup in " + location, found));
  }

  private static Optional<JsonTree> last(JsonTree list) {
    return list.items().stream().reduce((earlier, later) -> later);
  }

  List<BackupSet> backups() {
    return backups;
  }

  /** The archive of the data that it takes. */
  Archive archive(boolean exact) throws InterruptedException {
    return archive(exact, Optional.empty());
  }

  /** The same by a listing that may have begun already. */
  Archive archive(boolean exact, Optional<EarlyListing> early) throws InterruptedException {
    JsonTree extent = own("archive").getLast();
    return new Archive(
        this, "archive/%s/%s".formatted(name(), extent.text("id")), extent, exact, early);
  }

  Instant now() {
    return server.context().time().now();
  }

  /**
   * The size of a segment, which follows from the name and the position of a backup's first one.
   */
  long segmentSize() {
    return LongStream.concat(
            LongStream.of(ArchivedLog.USUAL_SIZE),
            LongStream.rangeClosed(20, 30).map(bits -> 1L << bits))
        .filter(size ->
            own("backup").stream()
                .skip(Math.max(0, backups.size() - 2))
                .allMatch(one -> fits(one, new ArchivedLog(size))))
        .findFirst()
        .orElse(ArchivedLog.USUAL_SIZE);
  }

  private static boolean fits(JsonTree backup, ArchivedLog log) {
    String name = backup.text("archive", "start");
    return name.equals(
        log.name(
            ArchivedLog.timeline(name), log.segmentOf(Lsn.parse(backup.text("lsn", "start")))));
  }

  /** The files below a folder whose paths match. */
  List<String> find(String folder, String filter) throws InterruptedException {
    return ask("--recurse", "--filter=" + filter, "repo-ls", folder)
        .lines()
        .map(name -> folder + "/" + name)
        .toList();
  }

  private static List<JsonTree> files(Server server, String location, String folder, String filter)
      throws InterruptedException {
    return PgBackRestJson.parse(
        ask(server, location, TIMEOUT, "--output=json", "--filter=" + filter, "repo-ls", folder));
  }
}
