package io.ec2cluster.redis.internal.server;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Moves files aside that the server must not load any more. */
public final class MoveAside {
  /** Part of the name of every file that was moved aside. */
  static final String MARK = ".ec2cluster-old-";

  /** The end of the names of files that are deleted once a new copy has replaced them. */
  private static final String DISCARDED = "-discarded";

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private MoveAside() {}

  /** Moves a file or folder aside; returns its new name. */
  public static Path move(Path path, Instant now) {
    return move(path, now, "");
  }

  /**
   * Moves a file or folder aside until {@link #removeDiscarded} deletes it; returns its new name.
   */
  public static Path moveToDiscard(Path path, Instant now) {
    return move(path, now, DISCARDED);
  }

  private static Path move(Path path, Instant now, String end) {
    Path aside = name(path, now, end);
    OwnedFiles.rename(path, aside);
    return aside;
  }

  /** A free name under which a file or folder is kept. */
  public static Path name(Path path, Instant now) {
    return name(path, now, "");
  }

  private static Path name(Path path, Instant now, String end) {
    Path name = path.resolveSibling(path.getFileName() + MARK + STAMP.format(now) + end);
    return Files.exists(name, LinkOption.NOFOLLOW_LINKS)
        ? name(path, now.plusSeconds(1), end)
        : name;
  }

  /** What was moved aside to be kept. */
  public static List<Path> all(Path folder) {
    return FileAccess.listIfPresent(folder, "*" + MARK + "*Z");
  }

  /** The pattern of the names of what was moved aside to be kept; empty if nothing was. */
  public static Optional<String> kept(Path folder) {
    return all(folder).isEmpty()
        ? Optional.empty()
        : Optional.of(folder.resolve("*" + MARK + "*").toString());
  }

  /** Deletes what was moved aside to be discarded, and returns its names. */
  public static List<Path> removeDiscarded(Path folder) {
    List<Path> discarded = FileAccess.listIfPresent(folder, "*" + MARK + "*" + DISCARDED);
    discarded.forEach(OwnedFiles::deleteTree);
    return discarded;
  }
}
