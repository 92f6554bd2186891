package io.ec2cluster.postgres.internal.backup;

import com.google.common.base.Ascii;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.internal.os.threads.Parallel;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TemporaryFolder;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A stanza's folder of archived WAL. It also holds our notes: {@code archive-push} takes any file,
 * and stores one that is no segment as it is, under its name (source, {@code archivePushFile}).
 */
final class Archive {
  /** The note with a control file in Base64. {@code archive-get} identifies a cluster by one. */
  static final String CONTROL = "control";

  /** The note by which {@code doctor} tries to write. */
  static final String PROBE = "doctor";

  /** The note with the name and the time of each damaged segment. A new file is not meant. */
  private static final String DAMAGED = "damaged";

  static final String NOTE = "ec2cluster.";
  private static final Pattern SEGMENT =
      Pattern.compile("(?:^|/)([0-9A-F]{24})-[0-9a-f]{40}(?:\\.\\w+)?$");
  private static final Pattern FOLDER = Pattern.compile("[0-9A-F]{16}");
  private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

  /** A quick look enters only the newest folders. Each holds 4 GB of log. */
  private static final int QUICK_FOLDERS = 4;

  /** A change of primary begins a folder, but adds only a few files to the log. */
  private static final int TIMELINES_PER_FOLDER = 32;

  private static final Duration LISTING_TIMEOUT = Duration.ofMinutes(10);

  /** A hole that is younger than this gets {@link #UPLOAD_TIMEOUT} to close. */
  private static final Duration RECENT = Duration.ofSeconds(30);

  private static final Duration UPLOAD_TIMEOUT = Duration.ofSeconds(4);

  /** A file's time has whole seconds, so only one that is older than this is known by it. */
  private static final Duration SETTLED = Duration.ofSeconds(5);

  /** The small files that a quick look has read, by their place, size and time in its listing. */
  private static final Cache<List<String>, String> CONTENTS =
      CacheBuilder.newBuilder().maximumSize(32).build();

  private final boolean exact;
  private final Stanza stanza;
  private final String path;
  private final Map<String, JsonTree> top = new HashMap<>();

  /** The small files that this look has read. */
  private final Map<String, String> fetched = new ConcurrentHashMap<>();

  /** The listing of all files, if that was asked for. */
  private final Optional<String> all;

  /**
   * Lists the top folder. Lists every folder too if the look is {@code exact}, or if the archive is
   * so short that this is quicker than a call for each of the newest.
   */
  Archive(Stanza stanza, String path, JsonTree extent, boolean exact, Optional<EarlyListing> early)
      throws InterruptedException {
    boolean whole = exact || isShort(extent.text("min"), extent.text("max"));
    this.exact = exact;
    this.stanza = stanza;
    this.path = path;
    List<String> arguments =
        whole
            ? List.of("--output=json", "--recurse", "repo-ls", path)
            : List.of("--output=json", "repo-ls", path);
    String listing =
        early.isPresent()
            ? early.get().answer(stanza, arguments)
            : stanza.ask(
                exact ? LISTING_TIMEOUT : Stanza.TIMEOUT, arguments.toArray(String[]::new));
    this.all = whole ? Optional.of(listing) : Optional.empty();
    PgBackRestJson.forEach(
        listing,
        (name, file) -> {
          if (!name.contains("/")) {
            top.put(name, file);
          }
        });
  }

  /** A segment's name has its timeline, then its folder within that, in eight digits each. */
  private static boolean isShort(String first, String last) {
    if (!FOLDER.matcher(first).lookingAt() || !FOLDER.matcher(last).lookingAt()) {
      return false;
    }
    int timelines = ArchivedLog.timeline(last) - ArchivedLog.timeline(first);
    long folders = Long.parseLong(last, 8, 16, 16) - Long.parseLong(first, 8, 16, 16);
    return timelines / TIMELINES_PER_FOLDER + folders < 2 * QUICK_FOLDERS;
  }

  /** Writes a note into {@code backup.to}. */
  static void write(Server server, String name, String text) throws InterruptedException {
    PgBackRest program = new PgBackRest(server);
    write(server, program.to(), program.stanza(), name, text);
  }

  static void write(Server server, String location, String stanza, String name, String text)
      throws InterruptedException {
    try (TemporaryFolder folder = new TemporaryFolder(server)) {
      Path file = folder.path().resolve(NOTE + name);
      server.files().write(file, text);
      server
          .programs()
          .require(new PgBackRest(server).push(location, stanza, file), "writing to " + location);
    }
  }

  boolean has(String note) {
    return top.containsKey(NOTE + note);
  }

  Optional<String> read(String note) throws InterruptedException {
    return has(note) ? Optional.of(get(NOTE + note)) : Optional.empty();
  }

  /** The notes that core has written. */
  Map<String, String> notes() throws InterruptedException {
    Map<String, String> notes = new TreeMap<>();
    for (String file : top.keySet()) {
      String name =
          file.matches(Pattern.quote(NOTE) + "[a-z]+") ? file.substring(NOTE.length()) : PROBE;
      if (!Set.of(CONTROL, PROBE, DAMAGED, SourceRepository.STOPPED).contains(name)) {
        notes.put(name, read(name).orElseThrow());
      }
    }
    return notes;
  }

  /** Lists the log. */
  ArchivedLog log(long segmentSize, Time time) throws InterruptedException {
    ArchivedLog log = new ArchivedLog(segmentSize);
    Set<String> damaged = damaged();
    List<String> folders = names(FOLDER);
    int assumed = all.isPresent() ? 0 : Math.max(0, folders.size() - QUICK_FOLDERS);
    folders.subList(0, assumed).forEach(log::assumeFolder);
    List<String> entered =
        assumed == 0
            ? List.of(path)
            : Lists.transform(folders.subList(assumed, folders.size()), name -> path + "/" + name);
    List<String> histories = Lists.reverse(names(HISTORY));
    Map<String, String> answers =
        askAll(all.isPresent() ? List.of() : entered, histories.stream().limit(1).toList());
    for (String folder : entered) {
      PgBackRestJson.forEach(
          all.orElseGet(() -> Objects.requireNonNull(answers.get(folder))),
          (name, file) -> {
            Matcher segment = SEGMENT.matcher(name);
            if (!segment.find()) {
              return;
            }
            if (damaged.contains(segment.group(1) + " " + file.text("time"))) {
              log.addDamaged(segment.group(1));
            } else {
              log.addSegment(segment.group(1), PgBackRestJson.time(file, "time"));
            }
          });
    }
    for (String name : histories) {
      int timeline = ArchivedLog.timeline(name);
      log.addHistoryTime(
          timeline, PgBackRestJson.time(Objects.requireNonNull(top.get(name)), "time"));
      if (log.history(timeline).forks().isEmpty()) {
        String known = answers.get(name);
        addHistory(log, name, known == null ? get(name) : known);
      }
    }
    awaitOvertaken(log, time);
    return log;
  }

  /** Adds no later segments, because those would bring new holes. */
  private void awaitOvertaken(ArchivedLog log, Time time) throws InterruptedException {
    Set<String> missing = log.overtaken(time.now().minus(RECENT));
    TimeLimit limit = TimeLimit.of(time, UPLOAD_TIMEOUT, "");
    while (!missing.isEmpty() && !limit.isOver()) {
      time.sleep(Duration.ofMillis(300));
      PgBackRestJson.forEach(
          stanza.ask("--output=json", "repo-ls", path + "/" + folderOf(missing.iterator().next())),
          (name, file) -> {
            Matcher segment = SEGMENT.matcher(name);
            if (segment.find() && missing.remove(segment.group(1))) {
              log.addSegment(segment.group(1), PgBackRestJson.time(file, "time"));
            }
          });
    }
  }

  private Set<String> damaged() throws InterruptedException {
    return read(DAMAGED)
        .orElse("")
        .lines()
        .filter(line -> top.containsKey(folderOf(line)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String folderOf(String segment) {
    return Ascii.truncate(segment, 16, "");
  }

  /** When a segment was archived; empty if it is missing. */
  Optional<Instant> archivedAt(String segment) throws InterruptedException {
    return PgBackRestJson.parse(
            stanza.ask(
                "--output=json",
                "--filter=^" + segment + "-",
                "repo-ls",
                path + "/" + folderOf(segment)))
        .stream()
        .findFirst()
        .map(file -> PgBackRestJson.time(file, "time"));
  }

  /** Makes a segment count as missing from now on. */
  void noteDamage(Server server, String segment, StepContext step) throws InterruptedException {
    try {
      noteDamage(server, segment);
    } catch (EnvironmentException unwritable) {
      step.note("the damage is not noted: " + unwritable.getMessage());
    }
  }

  private void noteDamage(Server server, String segment) throws InterruptedException {
    Set<String> lines = damaged();
    PgBackRestJson.forEach(
        stanza.ask(
            "--output=json",
            "--filter=^" + segment + "-",
            "repo-ls",
            path + "/" + folderOf(segment)),
        (name, file) -> lines.add(segment + " " + file.text("time")));
    write(server, DAMAGED, String.join("\n", lines) + "\n");
  }

  /** The listings of folders and the contents of files, asked for side by side. */
  private Map<String, String> askAll(List<String> folders, List<String> files)
      throws InterruptedException {
    List<String> names = Stream.concat(folders.stream(), files.stream()).toList();
    Parallel.Task<String, Map.Entry<String, String>> ask =
        name ->
            Map.entry(
                name,
                files.contains(name)
                    ? get(name)
                    : stanza.ask("--output=json", "--recurse", "repo-ls", name));
    return names.isEmpty()
        ? Map.of()
        : ImmutableMap.copyOf(
            Parallel.forAll(names, names.size(), ask, any -> false, Duration.ZERO));
  }

  private String get(String file) throws InterruptedException {
    JsonTree listed = Objects.requireNonNull(top.get(file));
    List<String> key =
        List.of(stanza.location(), path, file, listed.text("size"), listed.text("time"));
    String content = exact ? fetched.get(file) : CONTENTS.getIfPresent(key);
    if (content == null) {
      boolean settled = PgBackRestJson.time(listed, "time").plus(SETTLED).isBefore(stanza.now());
      content = stanza.ask("repo-get", path + "/" + file);
      fetched.put(file, content);
      if (settled) {
        CONTENTS.put(key, content);
      }
    }
    return content;
  }

  private static void addHistory(ArchivedLog log, String name, String content) {
    try {
      log.addHistory(ArchivedLog.timeline(name), content);
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      // Like a missing history: no recovery can follow it, and backups on that timeline need none.
    }
  }

  private List<String> names(Pattern form) {
    return top.keySet().stream().filter(form.asMatchPredicate()).sorted().toList();
  }
}
