package io.ec2cluster.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** What decides about the access to a file (inode(7)). */
record Inode(long device, long number, int uid, int gid, int mode) {
  private static final int TYPE = 0170000;
  private static final int FOLDER = 0040000;
  private static final int REGULAR = 0100000;
  private static final int STICKY = 01000;

  /** Empty if there is no such file. A link is not followed. */
  static Optional<Inode> find(Path path) throws IOException {
    try {
      Map<String, Object> all =
          Files.readAttributes(path, "unix:dev,ino,uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
      return Optional.of(
          new Inode(
              (long) all.getOrDefault("dev", 0L),
              (long) all.getOrDefault("ino", 0L),
              (int) all.getOrDefault("uid", 0),
              (int) all.getOrDefault("gid", 0),
              (int) all.getOrDefault("mode", 0)));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  boolean isFolder() {
    return (mode & TYPE) == FOLDER;
  }

  boolean isRegular() {
    return (mode & TYPE) == REGULAR;
  }

  /** In a sticky folder, such as /tmp, users cannot replace each other's files. */
  boolean isStickyFolder() {
    return isFolder() && (mode & STICKY) != 0;
  }
}
