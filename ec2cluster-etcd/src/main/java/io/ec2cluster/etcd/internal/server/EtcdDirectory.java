package io.ec2cluster.etcd.internal.server;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** etcd's data directory on this machine. */
public final class EtcdDirectory implements DataDirectory {
  private static final int HEAD = 16 * 1024;
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

  private static final String MEMBER = "member";
  private static final String ASIDE = "aside-";

  private final Path directory;
  private final Time time;
  private final OwnedFiles files = new OwnedFiles(Optional.empty(), new SecureRandom());

  public EtcdDirectory(Path directory, Time time) {
    this.directory = directory;
    this.time = time;
  }

  public Path path() {
    return directory;
  }

  /**
   * etcd creates its log by a rename, so that the log is always complete (etcd, server/wal:
   * Create). Without a log there is no data.
   */
  @Override
  public Optional<DataDirectory.Identity> identity() {
    Optional<Path> closed = findEntry(entry -> !Files.isReadable(entry));
    if (closed.isPresent()) {
      String user = Machine.current().user();
      throw new EnvironmentException(
          "user '%s' cannot read %s, which another user may have written: nothing is started beside it. Run: chown -R %s: %s/"
              .formatted(user, closed.get(), user, directory));
    }
    return firstLog().map(EtcdDirectory::identity);
  }

  /** The first of etcd's folders and files that meets a condition. */
  public Optional<Path> findEntry(Predicate<Path> condition) {
    Path member = directory.resolve(MEMBER);
    List<Path> entries = new ArrayList<>(List.of(directory, member));
    for (Path folder : List.of(member.resolve("snap"), member.resolve("wal"))) {
      entries.add(folder);
      File[] content = folder.toFile().listFiles();
      if (content != null) {
        Stream.of(content).map(File::toPath).forEach(entries::add);
      }
    }
    // In this order, because a running etcd deletes files.
    return entries.stream().filter(condition).filter(Files::exists).findFirst();
  }

  private static DataDirectory.Identity identity(Path log) {
    try (InputStream file = OwnedFiles.input(log)) {
      byte[] head = file.readNBytes(HEAD);
      try {
        return WalHeader.identity(head);
      } catch (IOException damaged) {
        throw new DamagedDataException(
            "%s is damaged, or no write-ahead log of etcd 3.4 or newer (%s)"
                .formatted(log, damaged.getMessage()),
            damaged);
      }
    } catch (IOException unreadable) {
      throw new EnvironmentException(
          "%s cannot be read (%s): expected a data directory of etcd that this user may read; nothing is started beside it"
              .formatted(log, unreadable.getMessage()),
          unreadable);
    }
  }

  private Optional<Path> firstLog() {
    Path logs = directory.resolve(MEMBER).resolve("wal");
    if (!Files.exists(logs)) {
      return Optional.empty();
    }
    return FileAccess.list(logs, "*.wal").stream().findFirst();
  }

  /**
   * Renames the directory to {@code DIRECTORY.aside-TIME}. If the directory has to stay, its
   * content goes to a folder {@code aside-TIME} in it.
   */
  @Override
  public void moveAside() {
    Path aside = onSameDisk(ASIDE + STAMP.format(time.now()));
    if (!isFixed()) {
      OwnedFiles.rename(directory, aside);
      return;
    }
    files.createDirectory(aside);
    moveContent(home(), aside);
  }

  /** The latest data of a cluster: this directory, or one that was moved aside. */
  public Optional<Path> findDataOf(EtcdId cluster) {
    Path prefix = onSameDisk(ASIDE).toAbsolutePath();
    Stream<Path> aside =
        Stream.ofNullable(prefix.resolveSibling("").toFile().listFiles())
            .flatMap(Stream::of)
            .map(File::toPath)
            .filter(path -> path.toString().startsWith(prefix.toString()))
            .sorted(Comparator.reverseOrder());
    return Stream.concat(Stream.of(directory), aside)
        .filter(path -> new EtcdDirectory(path, time).findCluster().equals(Optional.of(cluster)))
        .findFirst();
  }

  /** The cluster of the data, if there is some that can be read. */
  public Optional<EtcdId> findCluster() {
    try {
      return identity().map(DataDirectory.Identity::clusterId);
    } catch (EnvironmentException unreadable) {
      return Optional.empty();
    }
  }

  @Override
  public Set<String> notedMembers() {
    try {
      return OwnedFiles.read(membersNote()).lines().collect(ImmutableSet.toImmutableSet());
    } catch (EnvironmentException unreadable) {
      return Set.of();
    }
  }

  @Override
  public void noteMembers(Set<String> clientUrls) {
    try {
      if (!clientUrls.equals(notedMembers())) {
        files.write(membersNote(), String.join("\n", clientUrls) + "\n");
      }
    } catch (EnvironmentException unwritable) {
      // The next round tries again.
    }
  }

  /** etcd warns of strange files in the data directory, in snap and in wal, but not here. */
  private Path membersNote() {
    return directory.resolve(MEMBER).resolve("ec2cluster-members");
  }

  /** A folder where data can be prepared for {@link #replaceBy}. */
  public Path stagingFolder() {
    return onSameDisk("restoring");
  }

  /** Moves the existing data aside and puts other data into its place. */
  public void replaceBy(Path made) {
    boolean isThere =
        isFixed()
            ? content().stream().map(home()::resolve).anyMatch(Files::exists)
            : Files.exists(directory);
    if (isThere) {
      moveAside();
    }
    if (isFixed()) {
      moveContent(home().equals(directory) ? made : made.resolve(MEMBER), home());
    } else {
      OwnedFiles.rename(made, directory);
    }
  }

  private void moveContent(Path from, Path to) {
    for (String name : content()) {
      if (Files.exists(from.resolve(name))) {
        OwnedFiles.rename(from.resolve(name), to.resolve(name));
      }
    }
  }

  /**
   * A path on the same disk, so that a rename works: beside the data, or in the data directory if
   * that has to stay.
   */
  private Path onSameDisk(String name) {
    return isFixed()
        ? home().resolve(name)
        : directory.resolveSibling(directory.getFileName() + "." + name);
  }

  /**
   * Whether the directory cannot be renamed. It may be a mount point (rename(2): EBUSY), a link,
   * which stays with its target, or in a folder where this user may not write.
   */
  private boolean isFixed() {
    Path parent = directory.toAbsolutePath().resolveSibling("");
    return !home().equals(directory)
        || MountPointCheck.is(directory)
        || (Files.exists(parent) && !Files.isWritable(parent));
  }

  /**
   * The folder whose content is moved. etcd's own folder in the data directory may be on another
   * disk.
   */
  private Path home() {
    Path member = directory.resolve(MEMBER);
    return MountPointCheck.is(member) ? member : directory;
  }

  /** What etcd keeps there. The log is last, because without a log there is no data. */
  private List<String> content() {
    return home().equals(directory) ? List.of(MEMBER) : List.of("snap", "wal");
  }
}
