package io.ec2cluster.postgres.internal.server;

import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.packages.PackageCache;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds programs that can run here. The configuration may name them. Otherwise the newest in the
 * packages' folders, the PATH and the cache of fetched packages are tried in this order. If none
 * can run, a package is fetched.
 */
public final class ProgramSearch {
  private static final int OLDEST = 11;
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
            installed(), fetch, this::usable, fetched -> unusable(fetched, "the fetched package"));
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

  private List<Path> installed() {
    List<Path> folders = new ArrayList<>();
    for (Path version : versions(machine.at("/usr/lib/postgresql"), "")) {
      folders.add(version.resolve("bin"));
    }
    for (Path version : versions(machine.at("/usr"), "pgsql-")) {
      folders.add(version.resolve("bin"));
    }
    folders.addAll(machine.searchPath());
    folders.add(machine.at("/usr/local/pgsql/bin"));
    return folders;
  }

  /** The folders that are named after a version, the newest first. */
  private static List<Path> versions(Path parent, String prefix) {
    return FileAccess.listIfPresent(parent, "*").stream()
        .filter(entry -> number(entry, prefix).isPresent())
        .sorted(Comparator.comparing((Path entry) -> number(entry, prefix).orElse(0)).reversed())
        .toList();
  }

  private static Optional<Integer> number(Path entry, String prefix) {
    String name = String.valueOf(entry.getFileName());
    return name.startsWith(prefix)
        ? Optional.ofNullable(Ints.tryParse(name.substring(prefix.length())))
        : Optional.empty();
  }

  private EnvironmentException unusable(Path folder, String origin) {
    return new EnvironmentException(
        ("the programs of %s (%s) cannot be used: expected %s and psql, of version %s or newer, "
                + "which user '%s' can run")
            .formatted(folder, origin, PROGRAMS, OLDEST, user));
  }
}
