package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * A one-line {@link AtomicFile} that can still be replaced when its disk is full. A spare file
 * beside it holds a block; without room, the text is written over the spare and the two change
 * places. Writing over the file itself would let a reader see half of each text.
 */
public record SparedFile(Path path) {
  public void write(String text, Set<PosixFilePermission> mode) throws IOException {
    synchronized (SparedFile.class) {
      try {
        new AtomicFile(path).write(text, mode);
      } catch (IOException noRoom) {
        Path real = TrustedPath.resolve(path.resolveSibling("")).resolve(path.getFileName());
        if (!Files.isRegularFile(spare(real), LinkOption.NOFOLLOW_LINKS)) {
          throw noRoom;
        }
        swap(real, text);
      }
      keepSpare(text, mode);
    }
  }

  private static void swap(Path file, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    // Truncating it first would give its block away.
    try (RandomAccessFile spare = new RandomAccessFile(spare(file).toFile(), "rw")) {
      spare.write(bytes);
      spare.setLength(bytes.length);
    }
    Path old = file.resolveSibling("." + file.getFileName() + ".old");
    boolean kept = link(old, file);
    Files.move(spare(file), file, StandardCopyOption.ATOMIC_MOVE);
    if (kept) {
      Files.move(old, spare(file), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** On tmpfs a link takes an inode. Without one, the replaced file leaves room for a new spare. */
  private static boolean link(Path name, Path file) {
    try {
      Files.deleteIfExists(name);
      Files.createLink(name, file);
      return true;
    } catch (IOException noInode) {
      return false;
    }
  }

  private void keepSpare(String text, Set<PosixFilePermission> mode) {
    try {
      if (!Files.exists(spare(path))) {
        new AtomicFile(spare(path)).write(text, mode);
      }
    } catch (IOException noRoom) {
      // The text itself is written, and the next write tries again.
    }
  }

  private static Path spare(Path file) {
    return file.resolveSibling("." + file.getFileName() + ".spare");
  }
}
