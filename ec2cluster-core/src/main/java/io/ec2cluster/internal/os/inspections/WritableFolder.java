package io.ec2cluster.internal.os.inspections;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.os.file.TrialWrite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * Checks a folder that this process has to write to. A missing folder is created when it is needed.
 */
public final class WritableFolder {
  private WritableFolder() {}

  /** An inspection that checks a folder. */
  public static Inspection inspection(String subject, Path folder, String setting) {
    return new Inspection(
        subject,
        "check the folder, or name another: " + setting,
        () -> check(folder, setting, Files::isWritable));
  }

  /**
   * Checks the folder.
   *
   * @param writable whether this process can write to a folder
   */
  static Finding check(Path folder, String setting, Predicate<Path> writable) {
    Path there = TrialWrite.nearest(folder);
    String user = System.getProperty("user.name", "?");
    if (!Files.isDirectory(there)) {
      return Finding.problem(
          "%s is no folder, and %s is to be one".formatted(there, folder),
          "move it away, or name another folder: " + setting);
    }
    if (!writable.test(there) || !Files.isExecutable(there)) {
      return Finding.problem(
          "user '%s' cannot write to %s".formatted(user, there)
              + (there.equals(folder.toAbsolutePath())
                  ? ""
                  : ", where " + folder + " is to be made"),
          "run as a user who can, give '%s' the right to write there, or name another folder: %s"
              .formatted(user, setting));
    }
    return Finding.ok(
        folder + (Files.exists(folder) ? " can be written" : " is missing and can be made"));
  }
}
