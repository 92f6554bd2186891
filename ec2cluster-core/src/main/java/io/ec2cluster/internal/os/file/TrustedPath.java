package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;

/**
 * Resolves a path without following links by which another user could make root access a file that
 * does not belong to that user. A link is followed if root or this process's user created it, or if
 * its target belongs to the link's owner (the rule of Apache's SymLinksIfOwnerMatch). For example,
 * {@code postgres} may link its data directory to another disk, but not {@code pg_hba.conf} to
 * {@code /etc/shadow}.
 */
public final class TrustedPath {
  private static final int MOST_LINKS = 40;

  private TrustedPath() {}

  /**
   * The path without links. Its last part and the folders before it need not exist.
   *
   * @throws FileSystemException if a link must not be followed; the message gives the reason
   */
  public static Path resolve(Path path) throws IOException {
    return resolve(path, TrustedPath::requireTrusted);
  }

  /** The path without links, for a caller that judges them by itself. */
  public static Path resolve(Path path, LinkCheck check) throws IOException {
    return resolve(path.toAbsolutePath(), check, new ArrayList<>());
  }

  /** Each link is read once, so that the target that is judged is the one that is used. */
  private static Path resolve(Path path, LinkCheck check, List<Path> followed) throws IOException {
    Path at = path.getRoot();
    for (Path name : path) {
      at = at.resolve(name).normalize();
      if (Files.isSymbolicLink(at) && !isOpenHere(at)) {
        Path link = at;
        followed.add(link);
        if (followed.size() > MOST_LINKS) {
          throw new FileSystemLoopException(path.toString());
        }
        PosixFileAttributes placed =
            Files.readAttributes(link, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!placed.isSymbolicLink()) {
          throw new FileSystemException(link.toString(), null, "it was replaced while it was read");
        }
        at = resolve(link.resolveSibling(Files.readSymbolicLink(link)), check, followed);
        check.accept(link, placed.owner(), at);
      }
    }
    return at;
  }

  /**
   * Whether a link leads to an open file of this process, as /dev/stdin and a shell's {@code <(…)}
   * do. Such a target may have no usable path (proc(5)), so the link is kept.
   */
  private static boolean isOpenHere(Path link) {
    return link.startsWith("/proc/" + ProcessHandle.current().pid() + "/fd");
  }

  /** The usual {@link LinkCheck}. */
  public static void requireTrusted(Path link, UserPrincipal placedBy, Path target)
      throws IOException {
    if (placedBy.getName().equals("root")
        || placedBy.equals(Files.getOwner(Path.of("/proc/self")))) {
      return;
    }
    // A user's folder in /proc can hold links of root that lead where the user likes (proc(5)).
    if (target.startsWith("/proc") || !belongsTo(target, placedBy)) {
      throw new FileSystemException(
          link.toString(),
          null,
          "this link was placed by user "
              + placedBy.getName()
              + " and leads to "
              + Files.readSymbolicLink(link)
              + ", which is not that user's: put the file itself there, or let root make the link");
    }
  }

  private static boolean belongsTo(Path file, UserPrincipal user) throws IOException {
    try {
      return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(user);
    } catch (NoSuchFileException dangling) {
      return false;
    }
  }

  /** Sees each link on the way, with its resolved target, and throws to refuse it. */
  public interface LinkCheck {
    void accept(Path link, UserPrincipal placedBy, Path target) throws IOException;
  }
}
