package io.ec2cluster.postgres.internal.server;

import com.google.common.collect.Streams;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.packages.PackageCache;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds programs that can run here. The configuration may name them. Otherwise the newest in the
 * packages' folders, the PATH and the cache of fetched packages are tried in this order. If none
 * can run, a package is fetched.
 */
public final class ProgramSearch {
  private static final int OLDEST = 11;
  private static final int HIGHEST_VERSION_SEARCHED = 30;

  /** The folders of packages show the version, which saves starting a program. */
  private static final Pattern PACKAGED =
      Pattern.compile(".*/usr/(?:lib/postgresql/|pgsql-)(\\d\\d)/bin");

  private static final List<String> PROGRAMS =
      List.of("postgres", "initdb", "pg_ctl", "pg_basebackup");
  private static final Pattern RELEASE = Pattern.compile("postgres \\(PostgreSQL\\) ((\\d+)\\S*)");

  private final Machine machine;
  private final Commands commands;
  private final String user;

  /**
   * The programs of one PostgreSQL release.
   *
   * @param folder where they are
   * @param version the major version
   * @param release the full version, as {@code postgres -V} prints it
   */
  public record Found(Path folder, int version, String release) {
    @Override
    public String toString() {
      return "PostgreSQL " + release + " of " + folder;
    }
  }

  /**
   * Searches a machine.
   *
   * @param user the user that will run the programs
   */
  public ProgramSearch(Machine machine, Commands commands, String user) {
    this.machine = machine;
    this.commands = commands;
    this.user = user;
  }

  /**
   * Finds the programs.
   *
   * @param configured the folder that the configuration names; then no other is searched
   * @param fetch whether a fetched package is wanted even if other programs are installed
   * @param cache the cache of fetched packages
   */
  public Found find(Optional<Path> configured, boolean fetch, PackageCache cache)
      throws InterruptedException {
    return configured.isPresent() && !fetch
        ? of(configured.get())
        : cache.find(
            folders(machine, versions()).toList(),
            fetch,
            this::usable,
            fetched -> unusable(fetched, "the fetched package"));
  }

  /**
   * The programs in a folder.
   *
   * @throws EnvironmentException if they cannot be used
   */
  public Found of(Path folder) throws InterruptedException {
    return usable(folder).orElseThrow(() -> unusable(folder, "postgres.bin-directory"));
  }

  /** Checks that all programs are there, are new enough, and run as the server's user. */
  private Optional<Found> usable(Path folder) throws InterruptedException {
    boolean complete =
        PROGRAMS.stream().allMatch(program -> Files.isExecutable(folder.resolve(program)))
            && (Files.isExecutable(folder.resolve("psql")) || machine.find("psql").isPresent());
    if (!complete) {
      return Optional.empty();
    }
    CommandResult result = version(folder);
    Matcher matcher = RELEASE.matcher(result.output());
    return result.succeeded() && matcher.lookingAt() && Integer.parseInt(matcher.group(2)) >= OLDEST
        ? Optional.of(new Found(folder, Integer.parseInt(matcher.group(2)), matcher.group(1)))
        : Optional.empty();
  }

  private CommandResult version(Path folder) throws InterruptedException {
    return commands.run(
        Command.of(List.of(folder.resolve("postgres").toString(), "-V"))
            .as(Optional.of(user))
            .in(Path.of("/")));
  }

  /** The folder with the programs for some data; the newest if its version is not known. */
  static Path binDirectory(Machine machine, OptionalInt wanted, Path data) {
    return folders(machine, wanted.isPresent() ? IntStream.of(wanted.getAsInt()) : versions())
        .map(folder -> folder.resolve("postgres"))
        .filter(Files::isExecutable)
        .findFirst()
        // The PATH may hold a link to postgres only. The other programs are where that link leads.
        .map(postgres -> LayoutFinder.normal(postgres).resolveSibling(""))
        .orElseThrow(() ->
            new EnvironmentException(
                "the programs of PostgreSQL"
                    + wanted.stream().mapToObj(v -> " " + v).findFirst().orElse("")
                    + " for the data directory "
                    + data
                    + " were not found (searched /usr/lib/postgresql, /usr/pgsql-*,"
                    + " /usr/local/pgsql/bin and the PATH): install the server package, on"
                    + " Debian 'apt-get install postgresql"
                    + wanted.stream().mapToObj(v -> "-" + v).findFirst().orElse("")
                    + "', or set postgres.bin-directory"));
  }

  /** The folder that a package of this version has made. */
  static Optional<Path> packaged(Machine machine, int version) {
    return folders(machine, IntStream.of(version))
        .filter(folder -> PACKAGED.matcher(folder.toString()).matches())
        .filter(folder -> Files.isExecutable(folder.resolve("postgres")))
        .findFirst();
  }

  static int majorVersion(Commands commands, Path bin) throws InterruptedException {
    Path postgres = bin.resolve("postgres");
    if (!Files.isExecutable(postgres)) {
      throw new EnvironmentException(
          "there is no program "
              + postgres
              + ": set postgres.bin-directory to the folder that holds postgres, initdb and"
              + " pg_ctl");
    }
    Matcher packaged = PACKAGED.matcher(bin.toString());
    int version =
        packaged.matches()
            ? Integer.parseInt(packaged.group(1))
            : printedVersion(commands, postgres);
    if (version < OLDEST) {
      throw new EnvironmentException(
          postgres + " is version " + version + ": PostgreSQL " + OLDEST + " or newer is needed");
    }
    return version;
  }

  private static int printedVersion(Commands commands, Path postgres) throws InterruptedException {
    CommandResult result = commands.run(Command.of(List.of(postgres.toString(), "-V")));
    Matcher matcher = RELEASE.matcher(result.output());
    if (!result.succeeded() || !matcher.lookingAt()) {
      throw new EnvironmentException(
          postgres + " -V did not print its version: " + result.lastWords(3));
    }
    return Integer.parseInt(matcher.group(2));
  }

  /** The newest first. */
  static IntStream versions() {
    return IntStream.rangeClosed(OLDEST, HIGHEST_VERSION_SEARCHED)
        .map(v -> HIGHEST_VERSION_SEARCHED + OLDEST - v);
  }

  /** Where programs may be, in the order of preference. */
  private static Stream<Path> folders(Machine machine, IntStream versions) {
    return Streams.concat(
        versions
            .boxed()
            .flatMap(
                v -> Stream.of("/usr/lib/postgresql/" + v + "/bin", "/usr/pgsql-" + v + "/bin"))
            .map(machine::at),
        machine.searchPath().stream(),
        Stream.of(machine.at("/usr/local/pgsql/bin")));
  }

  private EnvironmentException unusable(Path folder, String origin) {
    return new EnvironmentException(
        ("the programs of %s (%s) cannot be used: expected %s and psql, of version %s or newer, "
                + "which user '%s' can run")
            .formatted(folder, origin, PROGRAMS, OLDEST, user));
  }
}
