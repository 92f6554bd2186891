package io.ec2cluster.testing.standin;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.packages.AptPackages;
import io.ec2cluster.internal.os.packages.PackageCache;
import io.ec2cluster.internal.os.packages.PackagedSoftware;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server of the distribution that tests start: the one that is installed, else fetched into the
 * user's cache as {@code ec2cluster demo} does it, without installing anything.
 */
public enum PackagedServer {
  /** With its client programs. */
  POSTGRES("PostgreSQL", "postgres", "postgresql", "pg_basebackup"),

  /** Redis. */
  REDIS("Redis", "redis", "redis-server", "redis-server"),

  /** Without its client program. */
  ETCD("etcd", "etcd", "etcd-server", "etcd"),

  /** memcached. */
  MEMCACHED("memcached", "memcached", "memcached", "memcached"),

  /** HAProxy. */
  HAPROXY("HAProxy", "haproxy", "haproxy", "haproxy"),

  /** With the Python that runs it. */
  SUPERVISOR("supervisor", "supervisor", "supervisor", "supervisord");

  private static final List<Path> USUAL =
      Stream.of("/usr/sbin", "/usr/local/sbin", "/usr/bin", "/usr/local/bin")
          .map(Path::of)
          .toList();

  /** The folders of what is not installed. */
  private static final Map<PackagedServer, Path> FETCHED = new ConcurrentHashMap<>();

  private final String title;
  private final String cache;
  private final String debianPackage;
  private final String program;

  PackagedServer(String title, String cache, String debianPackage, String program) {
    this.title = title;
    this.cache = cache;
    this.debianPackage = debianPackage;
    this.program = program;
  }

  /**
   * One of its programs.
   *
   * @throws AssertionError if it is neither installed nor can be fetched; says what to do
   */
  public Path program(String name) {
    return folder().resolve(name);
  }

  /** The folder of its programs, likewise. */
  public Path folder() {
    return installed()
        .filter(folder -> Files.isExecutable(folder.resolve(program)))
        .findFirst()
        .orElseGet(() -> FETCHED.computeIfAbsent(this, PackagedServer::fetched));
  }

  /** What brings it where it is installed by hand. */
  public String debianPackage() {
    return debianPackage;
  }

  /** This machine, with what was fetched in its search path. */
  public static Machine machine() {
    Machine here = Machine.current();
    List<Path> folders = new ArrayList<>(here.searchPath());
    folders.addAll(FETCHED.values());
    return new Machine(here.root(), folders, here.user(), here.privileged());
  }

  /** The {@code PATH} of a process that is to find it. */
  public static String searchPath() {
    return machine().searchPath().stream()
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static Stream<Path> installed() {
    Machine here = Machine.current();
    // Versions have two digits: the newest comes first.
    Stream<Path> versions =
        here.entries("/usr/lib/postgresql", "[0-9]*").stream()
            .sorted(Comparator.reverseOrder())
            .map(version -> version.resolve("bin"));
    return Stream.of(versions, USUAL.stream(), here.searchPath().stream()).flatMap(all -> all);
  }

  private Path fetched() {
    FakeOperationContext context = FakeOperationContext.builder().realCommands().build();
    Machine here = Machine.current();
    AptPackages packages =
        new AptPackages(context.commands(), here, context.progress(), new Software(this));
    PackageCache found = PackageCache.of(cache, here, System.getenv(), packages);
    try {
      Optional<Path> known = found.folders().stream().findFirst();
      Path folder = known.isPresent() ? known.get() : found.fetch();
      if (this == SUPERVISOR) {
        runByItsPython(folder);
      }
      return folder;
    } catch (EnvironmentException | IOException failure) {
      throw new AssertionError(failure.getMessage(), failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new AssertionError(interrupted);
    }
  }

  /**
   * The programs themselves name a Python that need not be there. With -E it ignores the variables
   * meant for another Python, such as the one that makes it compile its library at every start.
   */
  private static void runByItsPython(Path folder) throws IOException {
    try (DirectoryStream<Path> pythons = Files.newDirectoryStream(folder, "python3.*")) {
      Path python = pythons.iterator().next();
      for (String name : List.of("supervisord", "supervisorctl")) {
        Path program = folder.resolveSibling("tree").resolve("usr/bin").resolve(name);
        // Another process may be doing the same, or running it.
        Path script = Files.createTempFile(folder.resolveSibling("tree"), name, "");
        Files.writeString(
            script, "#!/bin/sh\nexec '%s' -E '%s' \"$@\"\n".formatted(python, program));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.move(script, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  /** Its packages. */
  private record Software(PackagedServer server) implements PackagedSoftware {
    @Override
    public String name() {
      return server.title;
    }

    @Override
    public String searched() {
      return "the usual folders and the PATH";
    }

    @Override
    public String advice() {
      return "install it (Debian: apt-get install " + server.debianPackage + ")";
    }

    @Override
    public Selection select(Lists lists) throws InterruptedException {
      return switch (server) {
        case POSTGRES -> {
          String version = dependency(lists, "postgresql", "postgresql-(\\d+)");
          yield new Selection(
              List.of("postgresql-" + version, "postgresql-client-" + version, "libpq5"),
              Path.of("usr/lib/postgresql", version, "bin"));
        }
        case SUPERVISOR -> {
          String python = dependency(lists, "python3-minimal", "(python3\\.\\d+)-minimal");
          yield new Selection(
              List.of(
                  "supervisor",
                  "python3-pkg-resources",
                  python + "-minimal",
                  "lib" + python + "-minimal",
                  "lib" + python + "-stdlib"),
              Path.of("usr/bin"));
        }
        case REDIS -> new Selection(List.of("redis-server", "redis-tools"), Path.of("usr/bin"));
        case HAPROXY -> new Selection(List.of("haproxy"), Path.of("usr/sbin"));
        case ETCD, MEMCACHED -> new Selection(List.of(server.debianPackage), Path.of("usr/bin"));
      };
    }

    /** LLVM serves PostgreSQL's compiler of queries alone, which stays off. */
    @Override
    public boolean mayLoad(String library) {
      return library.startsWith("lua-")
          || (library.startsWith("lib") && !library.startsWith("libllvm"));
    }

    /** What a package depends on: the group of the expression. */
    private static String dependency(Lists lists, String name, String expression)
        throws InterruptedException {
      Matcher found = Pattern.compile("Depends: " + expression).matcher(lists.depends(name));
      if (!found.find()) {
        throw new EnvironmentException(
            "the distribution's package '" + name + "' depends on no " + expression);
      }
      return found.group(1);
    }
  }
}
