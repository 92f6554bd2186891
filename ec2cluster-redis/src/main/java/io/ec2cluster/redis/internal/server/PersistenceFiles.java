package io.ec2cluster.redis.internal.server;

import com.google.common.base.Splitter;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.redis.internal.format.ConfTokenizer;
import io.ec2cluster.redis.internal.format.RdbHeader;
import io.ec2cluster.redis.internal.format.RedisConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files from which a stopped server would load its data. With {@code appendonly} it loads only
 * the append-only files, and starts empty even if there is a full RDB file (source, {@code
 * loadDataFromDisk}). If there are no append-only files yet, a start by ec2cluster makes the RDB
 * file the first one.
 */
public final class PersistenceFiles {
  /** A user cannot link a file that root has put there (proc(5), protected_hardlinks). */
  private static final String LINK_OR_COPY =
      """
      [ -s "$2" ] || rm -f -- "$2"
      ln -T -- "$1" "$2" && exit
      [ ! -e "$2" ] && cp -pT -- "$1" "$2.new" && sync -- "$2.new" && mv -T -- "$2.new" "$2"
      """;

  private final Path directory;
  private final RedisConf conf;

  PersistenceFiles(Path directory, RedisConf conf) {
    this.directory = directory;
    this.conf = conf;
  }

  public Path directory() {
    return directory;
  }

  boolean isAppendOnly() {
    return conf.isYes("appendonly");
  }

  public Path rdbFile() {
    return entry("dbfilename", "dump.rdb");
  }

  /** The directory of the append-only files, from version 7 on. */
  private Path appendOnlyFolder() {
    return entry("appenddirname", "appendonlydir");
  }

  /** The only append-only file before version 7. A later server takes it over. */
  private Path appendOnlyFile() {
    return entry("appendfilename", "appendonly.aof");
  }

  /** A wrong name is refused before a start. It must not hinder a probe or a stop. */
  private Path entry(String directive, String otherwise) {
    return directory.resolve(
        conf.value(directive).filter(PersistenceFiles::isPlain).orElse(otherwise));
  }

  void requirePlainNames() {
    for (String directive : List.of("dbfilename", "appenddirname", "appendfilename")) {
      conf.value(directive)
          .ifPresent(name -> plainName(name, directive + " of the server's configuration"));
    }
  }

  /** The server takes no path for its data files (config.c and aof.c, {@code pathIsBaseName}). */
  private static boolean isPlain(String name) {
    return !name.contains("/") && !name.equals(".") && !name.equals("..");
  }

  private static String plainName(String name, String source) {
    if (!isPlain(name)) {
      throw new UsageException(
          "%s names '%s': expected a name without a folder. Correct it".formatted(source, name));
    }
    return name;
  }

  UserRights rights() {
    return conf.rights();
  }

  private Path manifest() {
    return appendOnlyFolder().resolve(appendOnlyFile().getFileName() + ".manifest");
  }

  /**
   * The append-only files that would be loaded: those in the manifest or, without a manifest, the
   * file from before version 7 (source, {@code loadAppendOnlyFiles}).
   */
  List<Path> appendOnlyFiles() {
    if (Files.isRegularFile(manifest())) {
      return listed(manifest());
    }
    return Files.isRegularFile(appendOnlyFile()) && !isUnfinished()
        ? List.of(appendOnlyFile())
        : List.of();
  }

  /**
   * Before version 7 the first append-only file is empty until its content is complete (aof.c,
   * {@code startAppendOnly}). Only without a preamble does an empty data set look the same.
   */
  private boolean isUnfinished() {
    return appendOnlyFile().toFile().length() == 0
        && (!conf.has("aof-use-rdb-preamble") || conf.isYes("aof-use-rdb-preamble"))
        && holdsKeys(rdbFile());
  }

  /** Whether there are append-only files that were written after the RDB file, in use or not. */
  boolean hasLogAfterSnapshot() {
    return appendOnlyFiles().stream().anyMatch(file -> modified(file).isAfter(modified(rdbFile())));
  }

  /** The files in a manifest, except old ones that wait to be deleted. */
  static List<Path> listed(Path manifest) {
    List<Path> files = new ArrayList<>();
    for (String line : Splitter.on('\n').split(OwnedFiles.read(manifest))) {
      List<String> tokens = ConfTokenizer.split(line);
      if (tokens.size() >= 6 && tokens.get(0).equals("file") && !tokens.get(5).equals("h")) {
        files.add(manifest.resolveSibling(plainName(tokens.get(1), manifest.toString())));
      }
    }
    return files;
  }

  /**
   * Everything that is moved aside together: the RDB file, the append-only file and the directory
   * of such files.
   */
  public List<Path> all() {
    return Stream.concat(Stream.of(rdbFile()), appendOnly().stream())
        .filter(Files::exists)
        .toList();
  }

  /** The existing file and directory of append-only data, by their names in the configuration. */
  List<Path> appendOnly() {
    return appendOnlyPlaces().stream().filter(Files::exists).toList();
  }

  /** Like {@link #appendOnly()}, whether they exist or not. */
  List<Path> appendOnlyPlaces() {
    return List.of(appendOnlyFolder(), appendOnlyFile());
  }

  /**
   * Whether the data comes from the RDB file. The server may load it by itself or through a start
   * by ec2cluster.
   */
  boolean loadsSnapshot() {
    return !isAppendOnly() || appendOnlyFiles().isEmpty();
  }

  /** The header of the RDB file, if the server would load that file. */
  public Optional<RdbHeader> snapshot() {
    return loadsSnapshot() ? RdbHeader.read(rdbFile()) : Optional.empty();
  }

  /**
   * Whether a server with this configuration leaves every write in its files. One that is shut down
   * does, if it has append-only files or save points. One that crashes does only if it syncs each
   * write before anybody hears of it (Redis documentation, persistence).
   */
  public boolean keepsAllWrites(boolean crashed) {
    if (!crashed) {
      return isAppendOnly() || !conf.has("save") || conf.value("save").isPresent();
    }
    return hasCurrentLog()
        && conf.value("appendfsync").equals(Optional.of("always"))
        && !conf.isYes("no-appendfsync-on-rewrite");
  }

  /**
   * Whether the data comes from append-only files that the server was still writing to. After a
   * full copy it abandons them, and writes to a temporary one until their replacement is in the
   * manifest (aof.c, {@code openNewIncrAofForAppend}).
   */
  public boolean hasCurrentLog() {
    Path temporary = appendOnlyFolder().resolve("temp-" + appendOnlyFile().getFileName() + ".incr");
    return !loadsSnapshot()
        && !(Files.exists(temporary) && !lastWrite().isAfter(modified(temporary)));
  }

  /** The header of the RDB file, if that was written after the files that would be loaded. */
  public Optional<RdbHeader> laterSnapshot() {
    return modified(rdbFile()).isBefore(lastWrite()) ? Optional.empty() : RdbHeader.read(rdbFile());
  }

  /** When the files that would be loaded were last changed; 1970 if there are none. */
  public Instant lastWrite() {
    return (loadsSnapshot() ? List.of(rdbFile()) : appendOnlyFiles())
        .stream()
            .map(PersistenceFiles::modified)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
  }

  /** 1970 for a missing file. */
  private static Instant modified(Path file) {
    try {
      return Files.getLastModifiedTime(file).toInstant();
    } catch (NoSuchFileException absent) {
      return Instant.EPOCH;
    } catch (IOException unreadable) {
      throw OwnedFiles.failed("inspecting", file, unreadable);
    }
  }

  /** Whether a server that we start now would have no keys. */
  public boolean isEmpty() {
    return loadsSnapshot()
        ? !holdsKeys(rdbFile())
        : appendOnlyFiles().stream().noneMatch(PersistenceFiles::holdsChanges);
  }

  /**
   * Whether the server has saved a data set without keys since then. A lost or cut file has no
   * header.
   */
  public boolean wasSavedEmptyAfter(Instant time) {
    Path base = loadsSnapshot() ? rdbFile() : appendOnlyFiles().get(0);
    return isEmpty() && RdbHeader.read(base).isPresent() && modified(base).isAfter(time);
  }

  /** Whether a file holds keys. Also true for a file that cannot be understood. */
  public static boolean holdsKeys(Path rdbFile) {
    return Files.isRegularFile(rdbFile)
        && RdbHeader.read(rdbFile).map(RdbHeader::hasKeys).orElse(true);
  }

  /** By default the base of the append-only files is an RDB file. */
  static boolean holdsChanges(Path file) {
    return !Files.exists(file)
        || FileAccess.get("inspecting", file, () -> Files.size(file) > 0 && holdsKeys(file));
  }

  /** Whether the data would be loaded only if ec2cluster starts the server. */
  public boolean needsFirstAppendOnlyFile() {
    return isAppendOnly() && loadsSnapshot() && holdsKeys(rdbFile());
  }

  /**
   * If there is no append-only file, makes the RDB file the first one too. Every version loads an
   * append-only file that begins as an RDB file (source, {@code loadSingleAppendOnlyFile}).
   */
  public void makeFirstAppendOnlyFile() {
    if (!needsFirstAppendOnlyFile()) {
      return;
    }
    if (Files.isSymbolicLink(rdbFile())) {
      throw new EnvironmentException(
          ("appendonly is yes, and there is no append-only file yet: copy %s, which is a link, "
                  + "to %s as the server's user, then run this again")
              .formatted(rdbFile(), appendOnlyFile()));
    }
    try {
      rights()
          .run(
              "/bin/sh",
              "-c",
              LINK_OR_COPY,
              "sh",
              rdbFile().toString(),
              appendOnlyFile().toString());
    } catch (IOException failure) {
      throw new EnvironmentException(
          ("appendonly is yes, and there is no append-only file yet: making %s, which holds the "
                  + "data, the first one as %s failed (%s). Copy it there as the server's user, then run "
                  + "this again")
              .formatted(rdbFile(), appendOnlyFile(), failure),
          failure);
    }
  }

  /** What was found, for messages. */
  public String description() {
    if (loadsSnapshot()) {
      return (isAppendOnly() ? "no append-only file, and " : "")
          + (Files.isRegularFile(rdbFile())
              ? rdbFile() + (isEmpty() ? ", which holds no key" : "")
              : "no " + rdbFile());
    }
    return "the append-only files " + appendOnlyFiles() + (isEmpty() ? ", which hold nothing" : "");
  }
}
