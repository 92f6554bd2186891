package io.ec2cluster.postgres.internal.server;

import com.google.common.base.CharMatcher;
import com.google.common.base.Suppliers;
import com.google.common.primitives.Ints;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.host.ServerUser;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.DebianCluster;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.format.RpmUnit;
import io.ec2cluster.spi.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the layout from the settings. What they do not say is looked for on the machine. */
public final class LayoutFinder {
  private static final int DEFAULT_PORT = 5432;

  private final PostgresSettings settings;
  private final Machine machine;
  private final Commands commands;

  public LayoutFinder(PostgresSettings settings, Machine machine, Commands commands) {
    this.settings = settings;
    this.machine = machine;
    this.commands = commands;
  }

  /** With the {@link NotedPrograms} of a node. */
  public PostgresLayout find(Path stateDirectory) throws InterruptedException {
    List<DebianCluster> clusters = DebianCluster.all(machine);
    Supplier<List<RpmUnit>> units = Suppliers.memoize(() -> RpmUnit.all(machine));
    Place place = dataDirectory(clusters, units);
    Path data = normal(place.path());
    Optional<DebianCluster> debian =
        clusters.stream().filter(cluster -> isOf(cluster, data)).findFirst();
    Path config =
        settings
            .configDirectory()
            .orElseGet(() -> debian.map(DebianCluster::configDirectory).orElse(data));
    Optional<RpmUnit> unit =
        debian.isPresent()
            ? Optional.empty()
            : unitOf(config, units.get()).filter(this::fitsSettings);
    OptionalInt wanted = wantedVersion(data, debian);
    Optional<Path> ofUnit =
        unit.flatMap(RpmUnit::binDirectory)
            .filter(folder -> Files.isExecutable(folder.resolve("postgres")));
    Path bin =
        new NotedPrograms(stateDirectory, data, settings)
            .inUse(wanted)
            .or(settings::binDirectory)
            .or(() -> ofUnit)
            .orElseGet(() -> ProgramSearch.binDirectory(machine, wanted, data));
    int version = ProgramSearch.majorVersion(commands, bin);
    if (ofUnit.isPresent()
        && settings.binDirectory().isEmpty()
        && wanted.orElse(version) != version) {
      // The unit would refuse this data.
      unit = Optional.empty();
      bin = ProgramSearch.binDirectory(machine, wanted, data);
      version = ProgramSearch.majorVersion(commands, bin);
    }
    String user = user(place, data);
    UserRights rights = UserRights.of(machine, user);
    return new PostgresLayout(
        version,
        bin,
        data,
        config,
        debian,
        user,
        port(config, data, rights),
        logFile(data, debian, rights),
        unit.map(RpmUnit::name));
  }

  /**
   * PGDATA names the folder of postgresql.conf. If several units have the same, an enabled one is
   * preferred, because that one needs the boot guard.
   */
  private Optional<RpmUnit> unitOf(Path config, List<RpmUnit> units) {
    List<RpmUnit> matching =
        units.stream().filter(unit -> normal(unit.dataDirectory()).equals(normal(config))).toList();
    return matching.stream()
        .filter(unit -> machine.enabled(unit.name()).isPresent())
        .findFirst()
        .or(() -> matching.stream().findFirst());
  }

  /** A server with other programs or a start of its own is not that of the unit. */
  private boolean fitsSettings(RpmUnit unit) {
    String name = unit.name().replaceFirst("\\.service$", "");
    return (settings.binDirectory().isEmpty()
            || settings
                .binDirectory()
                .map(LayoutFinder::normal)
                .equals(unit.binDirectory().map(LayoutFinder::normal)))
        && (settings.start().isEmpty()
            || settings.start().contains(name)
            || settings.start().contains(unit.name()));
  }

  private boolean isOf(DebianCluster cluster, Path data) {
    return settings
        .configDirectory()
        .map(config -> config.equals(cluster.configDirectory()))
        .orElseGet(() -> normal(cluster.dataDirectory()).equals(data));
  }

  /** A path, and the files of the server that name it. */
  private record Place(Path path, Set<Path> sources) {}

  private Place dataDirectory(List<DebianCluster> clusters, Supplier<List<RpmUnit>> units) {
    if (settings.dataDirectory().isPresent()) {
      return new Place(settings.dataDirectory().get(), Set.of());
    }
    List<DebianCluster> candidates =
        clusters.stream()
            .filter(cluster ->
                settings.configDirectory().map(cluster.configDirectory()::equals).orElse(true))
            .toList();
    if (candidates.size() == 1) {
      return new Place(candidates.get(0).dataDirectory(), candidates.get(0).sources());
    }
    // The package of another major version may have brought a cluster of its own.
    List<DebianCluster> members =
        candidates.stream()
            .filter(cluster ->
                Files.exists(cluster.configDirectory().resolve("conf.d/ec2cluster.conf")))
            .toList();
    if (members.size() == 1) {
      return new Place(members.get(0).dataDirectory(), members.get(0).sources());
    }
    if (!candidates.isEmpty()) {
      throw new UsageException(
          "postgres.data-directory is not set, and this machine has the clusters "
              + candidates
              + ": set it to the data directory of the one that is meant");
    }
    // A unit's directory is missing during a rewind or a new copy. One that this user cannot see
    // neither exists nor is missing.
    List<Path> packaged =
        Stream.concat(
                units.get().stream()
                    .map(RpmUnit::dataDirectory)
                    .filter(path -> Files.exists(path) || Files.notExists(path)),
                packagedDirectories().filter(Files::isDirectory))
            .toList();
    // The package of another major version brings an empty directory, which must not win. Nor must
    // the data that pg_upgrade has left, while the directory of the enabled unit is being copied.
    Stream<Path> enabled =
        units.get().stream()
            .filter(unit -> machine.enabled(unit.name()).isPresent())
            .map(RpmUnit::dataDirectory)
            .filter(packaged::contains);
    return Stream.of(
            enabled, packaged.stream().filter(path -> holdsData(normal(path))), packaged.stream())
        .flatMap(paths -> paths)
        .map(path -> new Place(path, Set.of()))
        .findFirst()
        .orElseThrow(() ->
            new UsageException(
                "postgres.data-directory is not set, and no package's data directory was found"
                    + " (searched below /etc/postgresql and /var/lib/pgsql): set it, for example"
                    + " to /var/lib/postgresql/data"));
  }

  private static boolean holdsData(Path data) {
    return Files.exists(data.resolve("PG_VERSION")) || Files.exists(DataDirectory.rewinding(data));
  }

  private Stream<Path> packagedDirectories() {
    return Stream.concat(
        ProgramSearch.versions().mapToObj(v -> machine.at("/var/lib/pgsql/" + v + "/data")),
        Stream.of(machine.at("/var/lib/pgsql/data")));
  }

  /** A data directory may be reached through a link, but it must be renamed where it really is. */
  static Path normal(Path path) {
    try {
      if (!Files.exists(path) && Files.isSymbolicLink(path)) {
        return normal(path.resolveSibling(Files.readSymbolicLink(path)));
      }
      return Files.exists(path) ? path.toRealPath() : path.toAbsolutePath().normalize();
    } catch (IOException unreadable) {
      throw OwnedFiles.failed("resolving", path, unreadable);
    }
  }

  private static OptionalInt wantedVersion(Path data, Optional<DebianCluster> debian) {
    Path rewinding = DataDirectory.rewinding(data);
    Path file = (Files.exists(rewinding) ? rewinding : data).resolve("PG_VERSION");
    Integer version =
        Files.isReadable(file)
            ? Ints.tryParse(CharMatcher.whitespace().trimFrom(OwnedFiles.read(file)))
            : null;
    if (version != null) {
      return OptionalInt.of(version);
    }
    return debian.map(cluster -> OptionalInt.of(cluster.version())).orElse(OptionalInt.empty());
  }

  private String user(Place place, Path data) {
    ServerUser serverUser = new ServerUser("postgres.user", settings.user());
    String user = serverUser.on(machine, data, "postgres");
    if (user.equals("root")) {
      throw new UsageException(
          "the server cannot run as 'root': PostgreSQL refuses to. Set postgres.user to an"
              + " unprivileged user");
    }
    serverUser.requireOwn(machine, user, place.path(), data, place.sources());
    return user;
  }

  /**
   * A port that was given on the server's command line is not in its files, but in postmaster.pid.
   */
  private int port(Path config, Path data, UserRights rights) {
    return settings
        .port()
        .or(() ->
            Optional.ofNullable(ConfigFiles.userValues(config, data, rights).get("port"))
                .map(Ints::tryParse))
        .or(() -> new ServerProcesses(data).postmaster().map(PostmasterPidFile::port))
        .filter(port -> port > 0)
        .orElse(DEFAULT_PORT);
  }

  private Path logFile(Path data, Optional<DebianCluster> debian, UserRights rights) {
    return settings
        .logFile()
        .orElseGet(() ->
            debian
                .map(cluster -> cluster.logFile(machine, rights))
                .orElseGet(() -> data.resolveSibling(data.getFileName() + ".log")));
  }
}
