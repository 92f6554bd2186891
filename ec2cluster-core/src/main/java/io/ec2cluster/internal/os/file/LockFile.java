package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import org.slf4j.LoggerFactory;

/**
 * A file that only one process can lock at a time. Only its owner can access it, because a user who
 * can read a file can also lock it (fcntl(2)).
 */
public final class LockFile {

  private LockFile() {}

  /**
   * Opens the lock file. Its folder must exist; if the file is a link, it is not followed. Do not
   * call this while the process holds the lock, because closing any channel of the file releases
   * it.
   */
  public static FileChannel open(Path file) throws IOException {
    try (OpenFolder folder = OpenFolder.of(file)) {

      if (OpenFolder.isRoot() && folder.attributes(file.getFileName()).isEmpty()) {
        folder
            .open(file.getFileName(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
            .close();
        giveToOwnerOf(folder, file.getFileName());
      }
      return folder.open(
          file.getFileName(),
          StandardOpenOption.CREATE,
          StandardOpenOption.READ,
          StandardOpenOption.WRITE);
    }
  }

  /** Makes a folder for lock files, if it is missing. */
  public static void createFolder(Path path) throws IOException {
    boolean missing = !Files.isDirectory(path);
    Files.createDirectories(path);
    if (missing && OpenFolder.isRoot()) {
      try (OpenFolder above = OpenFolder.of(path)) {
        giveToOwnerOf(above, path.getFileName());
      }
    }
  }

  /** What root makes in the folder of a service's user must not lock that user out. */
  private static void giveToOwnerOf(OpenFolder folder, Path name) throws IOException {
    UserPrincipal owner = folder.view(Path.of(".")).getOwner();
    try {
      folder.view(name).setOwner(owner);
    } catch (FileSystemException notPermitted) {
      // A unit may lack CAP_CHOWN. The lock works all the same.
      LoggerFactory.getLogger(LockFile.class).debug("{} stays root's", name, notPermitted);
    }
  }
}
