package io.ec2cluster.simulation.runtime;

import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.file.LockFile;
import io.ec2cluster.internal.os.file.TrialWrite;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Access to files, on the {@link MemoryFiles} of the calling process. No disk is ever full. */
public final class FileCalls {
  /** Locks are taken on real files, by their simulated paths. */
  private static final Map<Path, Path> LOCKS = new HashMap<>();

  private static final Path IN_MEMORY = Path.of("/dev/shm");

  private FileCalls() {}

  private static MemoryFiles files() {
    return SimulatedProcess.current().files();
  }

  @Replaces(AtomicFile.class)
  public static Optional<String> find(AtomicFile file) {
    return files().find(file.path());
  }

  @Replaces(AtomicFile.class)
  public static void write(AtomicFile file, String text, Set<PosixFilePermission> mode) {
    Fiber.spend(Duration.ZERO);
    files().write(file.path(), text);
  }

  @Replaces(AtomicFile.class)
  public static void delete(AtomicFile file) {
    files().delete(file.path());
  }

  @Replaces(Files.class)
  public static boolean deleteIfExists(Path file) {
    return files().delete(file);
  }

  @Replaces(File.class)
  public static boolean exists(File file) {
    return exists(file.toPath());
  }

  @Replaces(Files.class)
  public static boolean exists(Path file, LinkOption... options) {
    // The locks outlive a run, so whether one exists must not matter.
    return files().find(file).isPresent() || file.toString().endsWith(".lock");
  }

  @Replaces(Files.class)
  public static boolean notExists(Path file, LinkOption... options) {
    return !exists(file);
  }

  @Replaces(Files.class)
  public static boolean isWritable(Path path) {
    return true;
  }

  @Replaces(Files.class)
  public static boolean isDirectory(Path path, LinkOption... options) {
    return !exists(path);
  }

  @Replaces(Files.class)
  public static boolean isSymbolicLink(Path path) {
    return false;
  }

  @Replaces(Files.class)
  public static Path createDirectories(Path folder, FileAttribute<?>... attributes) {
    return folder;
  }

  @Replaces(Files.class)
  @SuppressWarnings("DoNotCallSuggester")
  public static Object getAttribute(Path path, String name, LinkOption... options)
      throws IOException {
    throw new NoSuchFileException(path.toString());
  }

  @Replaces(Path.class)
  public static Path toRealPath(Path path, LinkOption... options) {
    return path;
  }

  @Replaces(TrialWrite.class)
  public static Optional<String> failure(Path folder) {
    return Optional.empty();
  }

  @Replaces(LockFile.class)
  public static FileChannel open(Path file) throws IOException {
    Path real = LOCKS.get(file);
    if (real == null) {
      real =
          Files.isWritable(IN_MEMORY)
              ? Files.createTempFile(IN_MEMORY, "simulation", ".lock")
              : Files.createTempFile("simulation", ".lock");
      real.toFile().deleteOnExit();
      LOCKS.put(file, real);
    }
    return FileChannel.open(real, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }
}
