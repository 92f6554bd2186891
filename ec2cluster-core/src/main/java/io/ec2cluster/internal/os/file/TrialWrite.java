package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Finds out whether this process can write a small file into a folder, by doing so. */
public final class TrialWrite {
  private TrialWrite() {}

  /** Why it cannot; empty if it can. A missing folder is judged by its nearest parent. */
  public static Optional<String> failure(Path folder) {
    try {
      Path there = TrustedPath.resolve(nearest(folder));
      Path name = Path.of(".ec2cluster-trial-" + ProcessHandle.current().pid());
      try (OpenFolder open = OpenFolder.of(there.resolve(name))) {
        write(open, name);
      }
      return Optional.empty();
    } catch (IOException failure) {
      return Optional.of(String.valueOf(failure.getMessage()));
    }
  }

  private static synchronized void write(OpenFolder folder, Path name) throws IOException {
    try (FileChannel file =
        folder.open(name, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(1));
    } finally {
      folder.delete(name);
    }
  }

  /** The path itself if it exists, else its nearest existing parent. */
  public static Path nearest(Path path) {
    Path there = path.toAbsolutePath().normalize();
    while (!Files.exists(there) && there.getParent() != null) {
      there = there.getParent();
    }
    return there;
  }
}
