package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * A file that only one process can lock at a time. Only its owner can access it, because a user who
 * can read a file can also lock it (fcntl(2)).
 */
public final class LockFile {
  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rw-------");

  private LockFile() {}

  /**
   * Opens the lock file. Its folder must exist; if the file is a link, it is not followed. Do not
   * call this while the process holds the lock, because closing any channel of the file releases
   * it.
   */
  public static FileChannel open(Path file) throws IOException {
    try (OpenFolder folder = OpenFolder.of(file)) {
      closeToOthers(folder, file.getFileName());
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

  /** Restricts a lock file that an earlier version created readable for everybody. */
  private static void closeToOthers(OpenFolder folder, Path name) throws IOException {
    Optional<PosixFileAttributes> file =
        folder.attributes(name).filter(PosixFileAttributes::isRegularFile);
    if (file.isPresent() && !file.get().permissions().equals(PRIVATE)) {
      folder.view(name).setPermissions(PRIVATE);
    }
  }
}
