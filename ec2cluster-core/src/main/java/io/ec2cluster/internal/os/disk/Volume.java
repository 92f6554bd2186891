package io.ec2cluster.internal.os.disk;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.os.text.Sizes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file system that a node depends on. As with df(1), the blocks that are reserved for root count
 * neither as free nor for the size: the server cannot use them.
 *
 * @param path a directory on it
 * @param data whether the server keeps data on it
 */
public record Volume(
    String path,
    boolean data,
    long freeBytes,
    long sizeBytes,
    Optional<Inodes> inodes,
    boolean readOnly) {
  /** Two WAL segments. Postgres needs a new one to be promoted. */
  private static final long LEAST_BYTES = 32L << 20;

  private static final long LEAST_INODES = 16;

  /** With this much, a large disk is not low before it is 95 % full. */
  private static final long AMPLE_BYTES = 50L << 30;

  /** The file system of an existing directory. */
  static Volume at(Path directory, boolean data, Optional<Inodes> inodes) throws IOException {
    File file = directory.toFile();
    long free = file.getUsableSpace();
    long used = file.getTotalSpace() - file.getFreeSpace();
    // The cheap question comes first: the other one reads the table of mounts.
    boolean readOnly = !Files.isWritable(directory) && Files.getFileStore(directory).isReadOnly();
    return new Volume(directory.toString(), data, free, used + free, inodes, readOnly);
  }

  /** Whether writes fail, or are about to. */
  public boolean isUnwritable() {
    return readOnly || lacksBytes() || lacksInodes();
  }

  /** Whether it is time to make room. */
  public boolean isLow() {
    return isLowOnBytes() || isLowOnInodes();
  }

  private boolean lacksBytes() {
    return freeBytes < Math.min(LEAST_BYTES, sizeBytes / 10);
  }

  private boolean lacksInodes() {
    return inodes.isPresent() && inodes.get().free() < LEAST_INODES;
  }

  private boolean isLowOnBytes() {
    return freeBytes < sizeBytes / 20 || freeBytes < Math.min(AMPLE_BYTES, sizeBytes / 5);
  }

  private boolean isLowOnInodes() {
    return inodes.isPresent() && inodes.get().free() < inodes.get().total() / 10;
  }

  /** Why it is unwritable. Without figures, so that a log need not repeat it. */
  public String fault() {
    if (readOnly) {
      return "the disk of " + path + " is read-only";
    }
    return "the disk of " + path + " is full" + (lacksBytes() ? "" : ": it has no inodes left");
  }

  /** What {@code status} says about it. */
  public Finding finding(String instance) {
    String on = "on " + instance + " ";
    String left =
        lacksBytes() || (isLowOnBytes() && !lacksInodes()) || inodes.isEmpty()
            ? " (" + Sizes.text(freeBytes) + " of " + Sizes.text(sizeBytes) + " free)"
            : " (" + inodes.get().free() + " of " + inodes.get().total() + " inodes free)";
    if (readOnly) {
      return Finding.problem(on + fault(), "see dmesg there for errors of the disk");
    }
    if (isUnwritable()) {
      String victim = data ? "the server" : "ec2cluster";
      return Finding.problem(
          on + fault() + left + ", so " + victim + " cannot write", "make room or enlarge it");
    }
    return isLow()
        ? Finding.warning(
            on + "the disk of " + path + " is nearly full" + left, "make room or enlarge it")
        : Finding.ok(on + "the disk of " + path + " has room" + left);
  }
}
