package io.ec2cluster.postgres.internal.format;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.file.FileCache;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a file and of everything that it includes, in the order in which the server reads
 * them. The last value of a setting counts (documentation, "Managing Configuration File Contents").
 * The server itself shows only the combined result, not what the user's files set beneath a value
 * of ours. So the files are read here.
 *
 * @param settings the settings in order
 * @param files the files that were read, and included files that do not exist
 */
public record ConfTree(List<Found> settings, Set<Path> files) {
  /** The server's own limit (source, {@code CONF_FILE_MAX_DEPTH}). */
  private static final int DEEPEST = 10;

  private static final Set<String> INCLUDES =
      ImmutableSet.of("include", "include_if_exists", "include_dir");

  private static final FileCache<List<ConfFile.Entry>> ENTRIES =
      new FileCache<>(file -> ConfFile.entries(OwnedFiles.read(file)));

  public ConfTree {
    settings = List.copyOf(settings);
    files = ImmutableSet.copyOf(files);
  }

  /** A setting and the file that holds it. */
  public record Found(String name, String value, Path file) {}

  /** Reads a file while the server's user is not known: see {@link UserRights#within}. */
  public static ConfTree read(Path file) {
    return read(file, UserRights.OWN);
  }

  /** Reads a file. One that is missing, or that the user may not read, has no settings. */
  public static ConfTree read(Path file, UserRights rights) {
    List<Found> settings = new ArrayList<>();
    Set<Path> files = new LinkedHashSet<>();
    collect(normal(file), rights, 0, settings, files);
    return new ConfTree(settings, files);
  }

  private static void collect(
      Path file, UserRights rights, int depth, List<Found> settings, Set<Path> files) {
    files.add(file);
    // The server skips such a file too, or refuses to start.
    Optional<Path> readable = rights.findReadable(file).filter(Files::isReadable);
    if (depth > DEEPEST || readable.isEmpty()) {
      return;
    }
    for (ConfFile.Entry entry : ENTRIES.read(readable.get())) {
      if (INCLUDES.contains(entry.name())) {
        UserRights within = rights.within(file);
        included(file, entry, within)
            .forEach(next -> collect(next, within, depth + 1, settings, files));
      } else {
        settings.add(new Found(entry.name(), entry.value(), file));
      }
    }
  }

  /** Included paths are relative to the file that includes them. */
  private static List<Path> included(Path file, ConfFile.Entry entry, UserRights rights) {
    Path named = normal(file.resolveSibling(entry.value()));
    if (!entry.name().equals("include_dir")) {
      return List.of(named);
    }
    return rights.findReadable(named).isPresent() ? inFolder(named) : List.of();
  }

  /** By name in the order of the C locale, without hidden files. */
  private static List<Path> inFolder(Path folder) {
    return FileAccess.listIfPresent(folder, "[!.]*.conf").stream()
        .filter(file -> !Files.isDirectory(file))
        .toList();
  }

  private static Path normal(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** The lines of one file, without following its includes. */
  public static List<ConfFile.Entry> entriesOf(Path file) {
    return ENTRIES.read(file);
  }
}
