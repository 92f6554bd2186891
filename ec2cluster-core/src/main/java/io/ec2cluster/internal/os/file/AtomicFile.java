package io.ec2cluster.internal.os.file;

import com.google.common.collect.ImmutableSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * A text file that is replaced atomically and survives a crash of the machine: the text is written
 * to a temporary file, which is synced, given its permissions and renamed. The temporary name
 * begins with a dot and ends with {@code .new}, so that neither cron nor systemd reads it.
 *
 * <p>An interruption does not cut a write short. Only one writer at a time.
 *
 * @param path the file, in an existing directory
 */
public record AtomicFile(Path path) {
  /** The mode of a file that everybody may read, and only its owner may write. */
  public static final ImmutableSet<PosixFilePermission> WORLD_READABLE =
      ImmutableSet.copyOf(PosixFilePermissions.fromString("rw-r--r--"));

  /** The file's text; empty if it does not exist. Invalid UTF-8 is replaced. */
  public Optional<String> find() throws IOException {
    try {
      return Optional.of(
          new String(OpenFolder.read(path, Integer.MAX_VALUE), StandardCharsets.UTF_8));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  public void write(String text, Set<PosixFilePermission> mode) throws IOException {
    write(text, view -> view.setPermissions(mode));
  }

  /** The same with an owner or a group. */
  public void write(String text, OpenFolder.Attributes attributes) throws IOException {
    try (OpenFolder folder = OpenFolder.of(path)) {
      folder.replace(
          path.getFileName(),
          Path.of("." + path.getFileName() + ".new"),
          text.getBytes(StandardCharsets.UTF_8),
          attributes);
      folder.sync();
    }
  }

  /** Deletes the file if it exists. */
  public void delete() throws IOException {
    try (OpenFolder folder = OpenFolder.of(path)) {
      if (folder.delete(path.getFileName())) {
        folder.sync();
      }
    } catch (NoSuchFileException noFolder) {
      // Without the folder, the file does not exist either.
      return;
    }
  }
}
