package io.ec2cluster.host;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The machine that the engine runs on.
 *
 * @param root the root of its file tree: {@code /}, or a directory in tests
 * @param searchPath the folders that hold programs
 * @param user the user that this process runs as
 * @param privileged whether that user is root
 */
public record Machine(Path root, List<Path> searchPath, String user, boolean privileged) {
  private static final String ROOT = "root";

  /** Copies the search path. */
  public Machine {
    searchPath = List.copyOf(searchPath);
  }

  /** This machine. */
  public static Machine current() {
    String user = effectiveUser().orElseGet(() -> System.getProperty("user.name", ""));
    String path = System.getenv().getOrDefault("PATH", "");
    List<Path> searchPath =
        Splitter.on(':').omitEmptyStrings().splitToStream(path).map(Path::of).toList();
    return new Machine(Path.of("/"), searchPath, user, user.equals(ROOT));
  }

  /** The path in this file tree for an absolute path. */
  public Path at(String absolute) {
    return root.resolve(absolute.substring(1));
  }

  /** Whether systemd is the running init system. sd_booted(3) checks the same directory. */
  public boolean systemdRuns() {
    return Files.isDirectory(at("/run/systemd/system"), LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * The link that makes systemd start a unit at boot; {@code systemctl enable} creates one for each
   * unit that wants or requires it.
   *
   * @param unit the unit's name with its suffix
   */
  public Optional<Path> enabled(String unit) {
    return entries("/etc/systemd/system", "*.{wants,requires}").stream()
        .map(folder -> folder.resolve(unit))
        .filter(link -> Files.exists(link, LinkOption.NOFOLLOW_LINKS))
        .findFirst();
  }

  /** The entries of a folder, given as an absolute path; empty if the folder cannot be read. */
  public List<Path> entries(String folder, String glob) {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(at(folder), glob)) {
      all.forEach(found::add);
    } catch (IOException | DirectoryIteratorException missingOrHidden) {
      return found;
    }
    return found;
  }

  /** Finds a program in the search path. */
  public Optional<Path> find(String program) {
    return searchPath.stream()
        .map(folder -> folder.resolve(program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Finds a user of the operating system. */
  public Optional<UserPrincipal> findUser(String name) {
    try {
      return Optional.of(
          root.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name));
    } catch (UserPrincipalNotFoundException unknown) {
      return Optional.empty();
    } catch (IOException failure) {
      throw OwnedFiles.failed("looking up user '" + name + "'", root, failure);
    }
  }

  /** The effective user, who owns {@code /proc/self} (proc(5)). */
  private static Optional<String> effectiveUser() {
    try {
      return Optional.of(Files.getOwner(Path.of("/proc/self")).getName());
    } catch (IOException noProc) {
      return Optional.empty();
    }
  }

  /** The search path, followed by these folders of the machine. */
  public List<Path> searchPathAnd(String... folders) {
    return Stream.concat(searchPath.stream(), Stream.of(folders).map(this::at)).toList();
  }
}
