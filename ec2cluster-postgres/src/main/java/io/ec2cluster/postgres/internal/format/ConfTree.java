package io.ec2cluster.postgres.internal.format;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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

  private static final FileCache<List<ConfFile.Entry>> ENTRIES = new FileCache<>(ConfFile::entries);

  public ConfTree {
    settings = List.copyOf(settings);
    files = ImmutableSet.copyOf(files);
  }

  /** A setting and the file that holds it. */
  public record Found(String name, String value, Path file) {}

  /** Reads a file. A missing file has no settings. */
  public static ConfTree read(Path file) {
    List<Found> settings = new ArrayList<>();
    Set<Path> files = new LinkedHashSet<>();
    collect(normal(file), 0, settings, files);
    return new ConfTree(settings, files);
  }

  private static void collect(Path file, int depth, List<Found> settings, Set<Path> files) {
    files.add(file);
    // Files that this process may not read are left to the server.
    if (depth > DEEPEST || !Files.isReadable(file)) {
      return;
    }
    for (ConfFile.Entry entry : ENTRIES.read(file)) {
      if (INCLUDES.contains(entry.name())) {
        included(file, entry).forEach(next -> collect(next, depth + 1, settings, files));
      } else {
        settings.add(new Found(entry.name(), entry.value(), file));
      }
    }
  }

  /** Included paths are relative to the file that includes them. */
  private static List<Path> included(Path file, ConfFile.Entry entry) {
    Path named = normal(file.resolveSibling(entry.value()));
    return entry.name().equals("include_dir") ? inFolder(named) : List.of(named);
  }

  /** By name in the order of the C locale, without hidden files. */
  private static List<Path> inFolder(Path folder) {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, "[!.]*.conf")) {
        stream.forEach(files::add);
      } catch (IOException failure) {
        throw OwnedFiles.failed("listing", folder, failure);
      }
    }
    return files.stream().filter(file -> !Files.isDirectory(file)).sorted().toList();
  }

  private static Path normal(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
