package io.ec2cluster.postgres.internal.server;

import com.google.common.base.CharMatcher;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.format.ConfFile;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.format.RecoveryTemplate;
import io.ec2cluster.role.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The data directory. This class only reads it. */
public final class DataDirectory {
  /** Marks data that ec2cluster made. A fresh cluster of ours must never be moved aside. */
  public static final String ORIGIN = "ec2cluster.origin";

  /**
   * Marks a folder beside the data with the log of changes that only this node had, before its data
   * was rewound.
   */
  public static final String LOST = "ec2cluster-lost";

  /** Part of the name of the data that a fresh copy of the primary's has replaced. */
  public static final String OLD = "ec2cluster-old";

  private static final int NAMES_SHOWN = 3;

  /**
   * By the file's content. A handover asks several times while clients wait, and each would start a
   * program.
   */
  private static final Cache<String, ControlFile> CONTROL_FILES =
      CacheBuilder.newBuilder().maximumSize(4).build();

  private final PostgresLayout layout;
  private final ServerPrograms programs;

  DataDirectory(PostgresLayout layout, ServerPrograms programs) {
    this.layout = layout;
    this.programs = programs;
  }

  public Path path() {
    return layout.dataDirectory();
  }

  /** Whether the directory is missing or empty. */
  public boolean isEmpty() {
    return Files.exists(path(), LinkOption.NOFOLLOW_LINKS) ? names().isEmpty() : !isUpgrading();
  }

  /** The folder in which a major upgrade has the data, as {@code old} and {@code new}. */
  public Path upgradeFolder() {
    return path().resolveSibling(path().getFileName() + ".ec2cluster-upgrade");
  }

  /** Whether an upgrade has taken the data from its place, and has put neither version there. */
  public boolean isUpgrading() {
    return Stream.of("old", "new").map(upgradeFolder()::resolve).allMatch(Files::exists);
  }

  /**
   * Refuses a directory that is not this server's: other files, another owner or another version.
   */
  public void requireUsable() {
    if (isUpgrading()) {
      throw new RefusedException(
          "a major upgrade has the data of this node in %s. If it has ended early, run the same 'ec2cluster postgres upgrade-major' here again, or with --undo"
              .formatted(upgradeFolder()));
    }
    requireOwner();
    Path file = path().resolve("PG_VERSION");
    if (!Files.exists(file)) {
      List<String> names = names();
      throw new RefusedException(
          path()
              + " is neither empty nor a data directory: it holds "
              + String.join(", ", names.subList(0, Math.min(NAMES_SHOWN, names.size())))
              + (names.size() > NAMES_SHOWN ? ", …" : "")
              + " and no PG_VERSION. It is never written over: empty it, or set"
              + " postgres.data-directory to another one"
              + (names.equals(List.of("lost+found"))
                  ? "; in a mounted file system a directory below its top"
                  : ""));
    }
    String version = CharMatcher.whitespace().trimFrom(OwnedFiles.read(file));
    if (!Integer.valueOf(layout.version()).equals(Ints.tryParse(version))) {
      throw new EnvironmentException(
          ("%s is a data directory of PostgreSQL %s, the programs in %s are of %s: install "
                  + "PostgreSQL %s, or correct postgres.bin-directory")
              .formatted(path(), version, layout.binDirectory(), layout.version(), version));
    }
  }

  private void requireOwner() {
    try {
      String owner = Files.getOwner(path()).getName();
      if (!owner.equals(layout.user())) {
        throw new EnvironmentException(
            ("%s belongs to user '%s', the server is to run as '%s': correct postgres.user, or "
                    + "give the directory to '%s'")
                .formatted(path(), owner, layout.user(), layout.user()));
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("reading the owner of", path(), failure);
    }
  }

  /**
   * Where the data is while pg_rewind changes it. It is beside its usual place, so that nobody
   * starts a server on it before it is complete.
   */
  public static Path rewinding(Path data) {
    return data.resolveSibling(data.getFileName() + ".ec2cluster-rewinding");
  }

  /** Whether a rewind was begun and is not complete. */
  public boolean isRewinding() {
    return isEmpty() && Files.exists(rewinding(path()));
  }

  public ControlFile control() throws InterruptedException {
    return control(path());
  }

  /** Like {@link #control()}, for data in another place. */
  public ControlFile control(Path data) throws InterruptedException {
    String content = controlBytes(data);
    String key = layout.binDirectory() + content;
    ControlFile known = CONTROL_FILES.getIfPresent(key);
    if (known != null) {
      return known;
    }
    ControlFile control = decodeControl(data);
    if (!content.isEmpty() && content.equals(controlBytes(data))) {
      CONTROL_FILES.put(key, control);
    }
    return control;
  }

  /** Empty if the file cannot be read, which pg_controldata then explains. */
  private static String controlBytes(Path data) {
    try {
      return HexFormat.of().formatHex(OwnedFiles.readBytes(data.resolve("global/pg_control")));
    } catch (Ec2ClusterException unreadable) {
      return "";
    }
  }

  private ControlFile decodeControl(Path data) throws InterruptedException {
    return ControlFile.parse(
        programs
            .require(
                programs.command("pg_controldata", List.of(data.toString())),
                "reading the control file of " + data)
            .output(),
        data.toString());
  }

  /**
   * The role of a running server that cannot be asked; empty while it starts or stops. The control
   * file says {@code in production} before the first client can write.
   */
  public Optional<Role> roleWhileUp(Optional<PostmasterPidFile> postmaster)
      throws InterruptedException {
    if (postmaster.isEmpty() || !postmaster.get().isUp()) {
      return Optional.empty();
    }
    return Optional.of(control().inRecovery() ? Role.REPLICA : Role.PRIMARY);
  }

  /** The role that the data was prepared for. A standby has a signal file or a recovery.conf. */
  public Role preparedRole() {
    if (layout.hasStandbySignal()) {
      return Files.exists(path().resolve("standby.signal")) ? Role.REPLICA : Role.PRIMARY;
    }
    Map<String, String> recovery =
        ConfFile.values(OwnedFiles.read(path().resolve("recovery.conf")));
    return RecoveryTemplate.isOn(recovery.getOrDefault("standby_mode", "off"))
        ? Role.REPLICA
        : Role.PRIMARY;
  }

  /** The history file of a timeline. */
  public Path history(int timeline) {
    return path().resolve("pg_wal").resolve("%08X.history".formatted(timeline));
  }

  /** A primary's. The control file alone lags until the checkpoint after a promotion. */
  public int ownTimeline() throws InterruptedException {
    return Math.max(newestHistory(), control().timeline());
  }

  /** The highest timeline whose real history is here. The first one has none. */
  public int newestHistory() {
    return histories().stream()
        .filter(timeline -> !SkippedTimelines.isPlaceholder(history(timeline)))
        .findFirst()
        .orElse(1);
  }

  /** The timelines that have a history file here, the highest first. */
  List<Integer> histories() {
    return Stream.ofNullable(path().resolve("pg_wal").toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.matches("[0-9A-F]{8}\\.history"))
        .map(name -> Integer.parseUnsignedInt(name, 0, 8, 16))
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Whether the data is a fresh restore of a backup that no server has started on yet. */
  public boolean isRestoredBackup() {
    return Files.exists(path().resolve("backup_label"));
  }

  /**
   * Whether a stopped server's data was never promoted since it became a standby's. It is still
   * marked as a standby's, and its server never left recovery or never ran.
   */
  public boolean isProvenReplica() throws InterruptedException {
    return !isEmpty()
        && preparedRole() == Role.REPLICA
        && (isRestoredBackup() || control().inRecovery());
  }

  /** Siblings that killed runs left. ec2cluster made each of them, so they can be deleted. */
  public List<Path> leftovers(String mark) {
    String prefix = path().getFileName() + "." + mark + "-";
    Path folder = path().resolveSibling("");
    return Files.isDirectory(folder) ? FileAccess.list(folder, prefix + "*") : List.of();
  }

  private List<String> names() {
    return FileAccess.list(path(), "*").stream()
        .map(entry -> entry.getFileName().toString())
        .sorted()
        .toList();
  }
}
