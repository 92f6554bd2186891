package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.file.OpenFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A directory whose files are replaced atomically and durably. It is created on the first write.
 * Nothing in it is secret: everybody can read it, because engines run as other users, but only its
 * owner can write to it.
 *
 * <p>Thread-safe, but writers of the same file must hold a {@link DirectoryLock}.
 */
final class LocalDirectory {
  private static final Set<PosixFilePermission> DIRECTORY_MODE =
      PosixFilePermissions.fromString("rwxr-xr-x");
  private static final String TEMPORARY = ".tmp";

  private final Path path;

  LocalDirectory(Path path) {
    this.path = path.toAbsolutePath().normalize();
  }

  Path path() {
    return path;
  }

  Path file(String name) {
    return path.resolve(name);
  }

  /** Creates the directory and its parents, if they are missing. */
  void create() {
    try {
      createMissing(path);
    } catch (IOException | UncheckedIOException e) {
      throw notWritable("directory " + path, e);
    }
  }

  private static void createMissing(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    if (parent != null) {
      createMissing(parent);
    }
    try {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(DIRECTORY_MODE));
      // Set again, because the umask may have removed permissions.
      Files.setPosixFilePermissions(directory, DIRECTORY_MODE);
    } catch (FileAlreadyExistsException madeMeanwhile) {
      if (!Files.isDirectory(directory)) {
        throw madeMeanwhile;
      }
    }
    if (parent != null) {
      sync(parent);
    }
  }

  private static void sync(Path directory) throws IOException {
    try (OpenFolder held = OpenFolder.of(directory.resolve(TEMPORARY))) {
      held.sync();
    }
  }

  /** The text of a file; empty if the file does not exist. */
  Optional<String> find(String name) {
    try {
      // Decodes each byte to one character, so that the parser can report non-ASCII bytes with
      // their position.
      return Optional.of(
          new String(OpenFolder.read(file(name), Integer.MAX_VALUE), StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    } catch (IOException e) {
      throw new EnvironmentException(
          "user '" + user() + "' cannot read " + file(name) + ": " + reason(e), e);
    }
  }

  /** The names of the files; none if the directory does not exist. */
  List<String> names() {
    try (Stream<Path> files = Files.list(path)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    } catch (NoSuchFileException absent) {
      return List.of();
    } catch (IOException e) {
      throw new EnvironmentException(
          "user '" + user() + "' cannot list " + path + ": " + reason(e), e);
    }
  }

  /**
   * Replaces a file. After a crash at any point it holds either the old text or the new one.
   *
   * @throws EnvironmentException if this failed. The old text is still in place, unless the message
   *     says that the new one is but may not survive a crash of the machine
   */
  void replace(String name, String text) {
    try (OpenFolder folder = OpenFolder.of(file(name))) {
      folder.replace(
          Path.of(name),
          Path.of(name + TEMPORARY),
          text.getBytes(StandardCharsets.ISO_8859_1),
          view -> view.setPermissions(AtomicFile.WORLD_READABLE));
    } catch (AtomicMoveNotSupportedException e) {
      throw new EnvironmentException(
          "the file system of " + path + " cannot rename a file atomically; choose another", e);
    } catch (IOException e) {
      throw notWritable(file(name) + " (it is as it was)", e);
    }
    try {
      sync(path);
    } catch (IOException e) {
      throw new EnvironmentException(
          file(name) + " is replaced, but may not survive a crash of the machine: " + reason(e), e);
    }
  }

  /** Deletes a file durably. A missing file is not an error. */
  void remove(String name) {
    try (OpenFolder folder = OpenFolder.of(file(name))) {
      folder.delete(Path.of(name));
      folder.sync();
    } catch (IOException e) {
      throw notWritable(file(name).toString(), e);
    }
  }

  /** The exception for a failed write to the directory. */
  static EnvironmentException notWritable(String what, Exception e) {
    return new EnvironmentException(
        ("user '%s' cannot write %s: %s; the local back end's directory has to be writable for "
                + "the user that runs ec2cluster and have space left; --local-dir or 'local-dir' names "
                + "another")
            .formatted(user(), what, reason(e)),
        e);
  }

  private static String user() {
    return System.getProperty("user.name", "?");
  }

  private static String reason(Exception e) {
    return e.getClass().getSimpleName() + ": " + e.getMessage();
  }
}
