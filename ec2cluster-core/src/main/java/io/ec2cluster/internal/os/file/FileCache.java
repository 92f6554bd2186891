package io.ec2cluster.internal.os.file;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads and parses a file again only if it has changed, for files that every probe needs. Any write
 * sets the time of the status change, also one by {@code cp -p} (inode(7)). Thread-safe.
 */
public final class FileCache<T> {
  /** A file that is younger may be written again without getting a new time stamp. */
  static final Duration SETTLED = Duration.ofSeconds(2);

  private static final int MOST_FILES = 100;

  private final Cache<Map<String, Object>, T> byVersion =
      CacheBuilder.newBuilder().maximumSize(MOST_FILES).build();
  private final Function<Path, T> parser;

  public FileCache(Function<Path, T> parser) {
    this.parser = parser;
  }

  /** What the parser makes of the file, which may be missing. */
  public T read(Path file) {
    FileTime settled = FileTime.from(Instant.now().minus(SETTLED));
    Map<String, Object> version = version(file);
    T known = byVersion.getIfPresent(version);
    if (known != null) {
      return known;
    }
    T parsed = parser.apply(file);
    if (version.get("ctime") instanceof FileTime changed
        && changed.compareTo(settled) < 0
        && version.equals(version(file))) {
      byVersion.put(version, parsed);
    }
    return parsed;
  }

  private static Map<String, Object> version(Path file) {
    try {
      return Files.readAttributes(file, "unix:dev,ino,ctime");
    } catch (IOException forTheReading) {
      return Map.of();
    }
  }
}
