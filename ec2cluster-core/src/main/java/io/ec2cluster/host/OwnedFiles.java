package io.ec2cluster.host;

import com.google.common.base.Splitter;
import com.google.common.base.Utf8;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.file.OpenFolder;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.internal.os.file.TrustedPath;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Writes files and directories for the server's user. A file is either complete or absent: it is
 * written to a temporary file in the same folder, synced, given its owner and renamed. Permissions
 * are set when the temporary file is created, and ownership is set without following links, so that
 * the owner of the folder cannot redirect the write to another file. Both reads and writes follow a
 * link only if root or this process's user created it, or if its target belongs to the link's
 * owner. Any other link is refused with a message that names it. Only regular files are read. A
 * path that comes from the server must pass {@link UserRights} first.
 */
public final class OwnedFiles {
  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_FOLDER =
      PosixFilePermissions.fromString("rwx------");

  private final Optional<UserPrincipal> owner;
  private final RandomGenerator random;

  /**
   * Creates it for one owner.
   *
   * @param owner the owner of the files, if it is not this process's own user
   */
  public OwnedFiles(Optional<UserPrincipal> owner, RandomGenerator random) {
    this.owner = owner;
    this.random = random;
  }

  /** The rights of the owner. */
  public UserRights rights() {
    return owner.map(UserRights::of).orElse(UserRights.OWN);
  }

  /** The path without links; it need not exist. Fails for a link that must not be followed. */
  public static Path resolve(Path path) throws IOException {
    return TrustedPath.resolve(
        path,
        (link, placedBy, target) -> {
          TrustedPath.requireTrusted(link, placedBy, target);
          if (!UserRights.of(placedBy).mayReach(target, link)) {
            throw new FileSystemException(
                link.toString(),
                null,
                "this link was placed by user %s and leads to %s, which that user cannot reach"
                    .formatted(placedBy.getName(), target));
          }
        });
  }

  /** A new random name for a temporary file in the same folder. */
  public Path sibling(Path path, String mark) {
    byte[] bytes = new byte[6];
    random.nextBytes(bytes);
    return path.resolveSibling(
        path.getFileName() + "." + mark + "-" + HexFormat.of().formatHex(bytes));
  }

  /** Whether a file has this content, belongs to the owner and is accessible to nobody else. */
  public boolean holds(Path path, String content) {
    try {
      Path real = resolve(path);
      try (OpenFolder folder = OpenFolder.of(real)) {
        return folder
                .attributes(real.getFileName())
                .filter(PosixFileAttributes::isRegularFile)
                .filter(file -> file.permissions().equals(PRIVATE))
                .filter(file -> owner.isEmpty() || file.owner().equals(owner.get()))
                .isPresent()
            && text(folder.bytes(real.getFileName())).equals(content);
      }
    } catch (NoSuchFileException goneMeanwhile) {
      return false;
    } catch (IOException failure) {
      throw failed("reading", path, failure);
    }
  }

  /** Writes a file that only its owner can read and write. */
  public void write(Path path, String content) {
    try {
      Path real = resolve(path);
      try (OpenFolder folder = OpenFolder.of(real)) {
        replaceable(folder, real);
        replace(folder, real, content.getBytes(StandardCharsets.UTF_8), this::setOwner);
      }
    } catch (IOException failure) {
      throw failed("writing", path, failure);
    }
  }

  /**
   * Replaces the content of a file that may belong to another user, keeping its owner, group and
   * permissions. If the path is a link, the link stays and its target is replaced. If there is no
   * file, a new one is created for the owner. A line that is still as {@link #read} gave it keeps
   * its bytes, whatever their encoding.
   *
   * @throws UsageException if the text has NUL characters, as that of a file in UTF-16 has
   */
  public void rewrite(Path path, String content) {
    if (content.indexOf('\0') >= 0) {
      throw new UsageException(
          path + " has NUL characters, like a binary file or UTF-16: save it as UTF-8");
    }
    rewrite(path, withOriginalLines(content, readBytes(path)));
  }

  /** Like {@link #rewrite(Path, String)}, with exactly these bytes. */
  public void rewrite(Path path, byte[] content) {
    try {
      Path real = resolve(path);
      try (OpenFolder folder = OpenFolder.of(real)) {
        Optional<PosixFileAttributes> before = replaceable(folder, real);
        replace(
            folder,
            real,
            content,
            before.isEmpty() ? this::setOwner : view -> copyAttributes(before.get(), view));
      }
    } catch (IOException failure) {
      throw failed("writing", path, failure);
    }
  }

  private static void copyAttributes(PosixFileAttributes before, PosixFileAttributeView view)
      throws IOException {
    if (!view.readAttributes().owner().equals(before.owner())) {
      view.setOwner(before.owner());
    }
    if (!view.readAttributes().group().equals(before.group())) {
      view.setGroup(before.group());
    }
    view.setPermissions(before.permissions());
  }

  private void replace(
      OpenFolder folder, Path real, byte[] content, OpenFolder.Attributes attributes)
      throws IOException {
    folder.replace(real.getFileName(), sibling(real, "new").getFileName(), content, attributes);
    folder.sync();
  }

  /**
   * The existing file, which must be a regular one: a link may lead to /dev/null, which must not be
   * replaced.
   */
  private static Optional<PosixFileAttributes> replaceable(OpenFolder folder, Path real)
      throws IOException {
    Optional<PosixFileAttributes> there = folder.attributes(real.getFileName());
    if (there.isPresent() && !there.get().isRegularFile()) {
      throw new FileSystemException(real.toString(), null, "it is no regular file");
    }
    return there;
  }

  /** Encodes a text. The lines that decoding has damaged get their bytes back, in their order. */
  private static byte[] withOriginalLines(String content, byte[] before) {
    ListMultimap<String, byte[]> damaged = ArrayListMultimap.create();
    new String(before, StandardCharsets.ISO_8859_1)
        .lines()
        .map(line -> line.getBytes(StandardCharsets.ISO_8859_1))
        .filter(line -> !Utf8.isWellFormed(line))
        .forEach(line -> damaged.put(text(line), line));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (String line : Splitter.on('\n').split(content)) {
      bytes.writeBytes(
          damaged.containsKey(line)
              ? damaged.get(line).remove(0)
              : line.getBytes(StandardCharsets.UTF_8));
      bytes.write('\n');
    }
    return Arrays.copyOf(bytes.toByteArray(), bytes.size() - 1);
  }

  /** Creates an empty directory that only its owner can enter. */
  public void createDirectory(Path path) {
    try {
      Path real = resolve(path);
      Files.createDirectories(real.resolveSibling(""));
      Files.createDirectory(real, PosixFilePermissions.asFileAttribute(PRIVATE_FOLDER));
      try (OpenFolder folder = OpenFolder.of(real)) {
        setOwner(folder.view(real.getFileName()));
      }
    } catch (IOException failure) {
      throw failed("making the directory", path, failure);
    }
  }

  /**
   * Renames a file or directory, even onto an empty directory (rename(2)), and syncs the new
   * folder.
   */
  public static void rename(Path from, Path to) {
    try (OpenFolder before = folderOf(from);
        OpenFolder after = folderOf(to)) {
      before.move(from.getFileName(), after, to.getFileName());
      after.sync();
    } catch (IOException failure) {
      throw failed("renaming " + from + " to", to, failure);
    }
  }

  /**
   * Refuses if a second copy of some files would not fit beside them. Links are not followed.
   *
   * @param trees files or folders in one file system, which nothing changes meanwhile
   * @param advice what to do instead
   * @throws RefusedException if it would not
   */
  public static void requireRoomForCopy(List<Path> trees, String advice) {
    long needed = 0;
    for (Path tree : trees) {
      try (Stream<Path> files = Files.walk(tree)) {
        needed +=
            files
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .mapToLong(file -> file.toFile().length())
                .sum();
        long free = Files.getFileStore(tree).getUsableSpace();
        if (needed > free) {
          throw new RefusedException(
              "there is no room for a fresh copy beside %s: found %d MB free, expected %d MB. %s"
                  .formatted(tree, free / 1_000_000, needed / 1_000_000 + 1, advice));
        }
      } catch (IOException failure) {
        throw failed("measuring", tree, failure);
      } catch (UncheckedIOException failure) {
        throw failed("measuring", tree, new IOException(failure));
      }
    }
  }

  /** Deletes a directory tree without following links. */
  public static void deleteTree(Path tree) {
    try (OpenFolder folder = folderOf(tree)) {
      folder.deleteTree(tree.getFileName());
    } catch (NoSuchFileException gone) {
      // Another process has already deleted it.
      return;
    } catch (IOException failure) {
      throw failed("removing", tree, failure);
    }
  }

  /**
   * The text of a file in UTF-8, with line feeds and without a byte order mark; empty if there is
   * none. Servers bear other bytes in their files and logs, so those become U+FFFD.
   */
  public static String read(Path path) {
    return text(readBytes(path));
  }

  /** Like {@link #read}, but line ends and a byte order mark stay. */
  public static String readVerbatim(Path path) {
    return new String(readBytes(path), StandardCharsets.UTF_8);
  }

  /** The bytes of a file; none if there is no file. */
  public static byte[] readBytes(Path path) {
    try {
      return OpenFolder.read(source(path), Integer.MAX_VALUE);
    } catch (NoSuchFileException absent) {
      return new byte[0];
    } catch (IOException failure) {
      throw failed("reading", path, failure);
    }
  }

  /** Opens a file for reading. */
  public static FileChannel open(Path path) throws IOException {
    return OpenFolder.open(source(path));
  }

  /** Like {@link #open}, as a stream. */
  public static InputStream input(Path path) throws IOException {
    return Channels.newInputStream(open(path));
  }

  /** A FIFO would block the reader, and a hard link could expose a file from elsewhere. */
  private static Path source(Path path) throws IOException {
    Path real = resolve(path);
    Map<String, Object> file = Files.readAttributes(real, "unix:isOther,nlink");
    if ((boolean) file.getOrDefault("isOther", true) && !real.equals(Path.of("/dev/null"))) {
      throw new FileSystemException(real.toString(), null, "it is no regular file");
    }
    if ((int) file.getOrDefault("nlink", 1) > 1
        && !UserRights.of(Files.getOwner(real.resolveSibling(""))).mayRead(real)) {
      throw new FileSystemException(
          real.toString(),
          null,
          "it is a hard link to a file that the folder's owner may not read");
    }
    return real;
  }

  /** Creates a file that only this process's user can read, and fails if the name is taken. */
  public static FileChannel create(Path path) throws IOException {
    try (OpenFolder folder = folderOf(path)) {
      return folder.open(
          path.getFileName(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }
  }

  /** Copies a file to a new one, as {@link #create} makes it, and syncs that. */
  public static void copy(Path from, Path to) throws IOException {
    try (InputStream in = input(from);
        FileChannel out = create(to)) {
      in.transferTo(Channels.newOutputStream(out));
      out.force(true);
    }
  }

  /** Gives the owner a file that this process has just created. */
  public void give(Path path) {
    try (OpenFolder folder = folderOf(path)) {
      replaceable(folder, path);
      if (owner.isPresent() && (int) Files.getAttribute(path, "unix:nlink") > 1) {
        throw new FileSystemException(path.toString(), null, "it is a hard link");
      }
      setOwner(folder.view(path.getFileName()));
    } catch (IOException failure) {
      throw failed("changing the owner of", path, failure);
    }
  }

  /** Deletes a file or link, if it exists. */
  public static void delete(Path path) throws IOException {
    if (!Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
      try (OpenFolder folder = folderOf(path)) {
        folder.delete(path.getFileName());
      }
    }
  }

  private static OpenFolder folderOf(Path path) throws IOException {
    return OpenFolder.of(
        resolve(path.toAbsolutePath().resolveSibling("")).resolve(path.getFileName()));
  }

  private static String text(byte[] bytes) {
    String text = TextFile.withLineFeeds(new String(bytes, StandardCharsets.UTF_8));
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** The exception for a failed file operation, with advice on what to check. */
  public static EnvironmentException failed(String act, Path path, IOException failure) {
    return FileAccess.failed(act, path, failure);
  }

  private void setOwner(PosixFileAttributeView view) throws IOException {
    if (owner.isPresent()) {
      view.setOwner(owner.get());
    }
  }
}
