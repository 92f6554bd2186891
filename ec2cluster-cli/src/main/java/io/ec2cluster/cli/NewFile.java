package io.ec2cluster.cli;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.AtomicFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file that does not exist yet. An existing file is never replaced. */
record NewFile(Path path) {
  /** Writes the whole text or nothing. All users may read the file. */
  void write(String text) {
    try {
      Path folder = path.toAbsolutePath().getParent();
      Path draft = Files.createTempFile(folder, "." + path.getFileName(), ".new");
      try {
        Files.writeString(draft, text, StandardOpenOption.SYNC);
        Files.setPosixFilePermissions(draft, AtomicFile.WORLD_READABLE);
        // Unlike a move, a link never replaces a file that has appeared in the meantime.
        Files.createLink(path, draft);
      } finally {
        Files.delete(draft);
      }
    } catch (FileAlreadyExistsException taken) {
      throw new RefusedException(
          path + " exists already: name another file, or remove it first", taken);
    } catch (IOException | UnsupportedOperationException failed) {
      throw new EnvironmentException(
          "writing %s failed: %s. Name a file in a folder that this user may write to"
              .formatted(path, failed),
          failed);
    }
  }
}
