package io.ec2cluster.internal.os.inspections;

import io.ec2cluster.config.DataSize;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.os.file.TrialWrite;
import io.ec2cluster.internal.os.text.Sizes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The space of a file system.
 *
 * @param free the bytes that this user can still write
 * @param total the total size in bytes; 0 if the file system does not report it
 */
public record DiskSpace(long free, long total) {

  /** The space of the file system that holds a file or folder, which need not exist yet. */
  public static DiskSpace at(Path place) throws IOException {
    FileStore store = Files.getFileStore(TrialWrite.nearest(place));
    return new DiskSpace(store.getUsableSpace(), store.getTotalSpace());
  }

  /**
   * An inspection that checks the free space at a place.
   *
   * @param needed less free space is a problem; less than four times as much is a warning
   */
  public static Inspection inspection(String subject, Path place, DataSize needed) {
    return new Inspection(
        subject,
        "name a folder that can be read",
        () -> {
          try {
            return at(place).judged(place, needed);
          } catch (IOException unreadable) {
            return Finding.notChecked(place + ": " + unreadable);
          }
        });
  }

  /** The finding, given the space that is needed. */
  public Finding judged(Path place, DataSize needed) {
    String found =
        "%s of %s free for %s"
            .formatted(Sizes.text(free), Sizes.text(Math.max(total, free)), place);
    if (total <= 0) {
      return Finding.notChecked("the file system of " + place + " does not report its size");
    }
    String fix = "make space there: at least " + needed + " is needed, four times that is better";
    if (free < needed.bytes()) {
      return Finding.problem(found, fix);
    }
    return free / 4 < needed.bytes() ? Finding.warning(found, fix) : Finding.ok(found);
  }
}
