package io.ec2cluster.redis.internal.format;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.file.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A server's configuration as the server reads it: line by line, with included files in their
 * place. If a directive occurs more than once, the last one counts (redis.conf, INCLUDES).
 */
public final class RedisConf {
  /**
   * Ends what this class reads of a file. The server also reads the lines after it, which hold a
   * passing state and must not be taken for its settings.
   */
  public static final String OVERRIDES = "# For the time of a change of primary:";

  private static final int DEEPEST = 16;

  private final List<Directive> directives;
  private final UserRights rights;
  private final List<Path> denied;

  private RedisConf(List<Directive> directives, UserRights rights, List<Path> denied) {
    this.rights = rights;
    this.denied = List.copyOf(denied);
    this.directives = List.copyOf(directives);
  }

  /**
   * A line of the configuration.
   *
   * @param file the file that holds it
   * @param name its name, in lower case
   * @param arguments its arguments, without quotes
   */
  public record Directive(Path file, String name, List<String> arguments) {
    public Directive {
      arguments = List.copyOf(arguments);
    }
  }

  /** Reads a file while the server's user is not known: see {@link UserRights#within}. */
  public static RedisConf read(Path file) {
    return read(file, UserRights.OWN);
  }

  /** Reads a file and all its includes that the user may read. A missing file is empty. */
  public static RedisConf read(Path file, UserRights rights) {
    List<Directive> all = new ArrayList<>();
    List<Path> denied = new ArrayList<>();
    collect(lines(file, OwnedFiles.read(file)), rights, all, denied, 0);
    return new RedisConf(all, rights, denied);
  }

  /** Parses a text without reading what it includes. */
  public static RedisConf of(Path file, String text) {
    return new RedisConf(lines(file, text), UserRights.OWN, List.of());
  }

  private static void collect(
      List<Directive> lines, UserRights rights, List<Directive> all, List<Path> denied, int depth) {
    for (Directive directive : lines) {
      all.add(directive);
      if (directive.name().equals("include") && depth < DEEPEST) {
        UserRights within = rights.within(directive.file());
        for (String included : directive.arguments()) {
          for (Path file : files(workingDirectory(all).resolve(included), within)) {
            within
                .findReadable(file)
                .ifPresentOrElse(
                    real ->
                        collect(lines(file, OwnedFiles.read(real)), within, all, denied, depth + 1),
                    () -> denied.add(file));
          }
        }
      }
    }
  }

  /** The server changes to its {@code dir} as soon as it reads that line (config.c). */
  private static Path workingDirectory(List<Directive> read) {
    return Path.of("/")
        .resolve(new RedisConf(read, UserRights.OWN, List.of()).value("dir").orElse(""));
  }

  /** The directives of a text, in order. */
  public static List<Directive> lines(Path file, String text) {
    List<Directive> found = new ArrayList<>();
    for (String line : Splitter.on('\n').split(text)) {
      if (line.equals(OVERRIDES)) {
        break;
      }
      List<String> tokens = line.strip().startsWith("#") ? List.of() : ConfTokenizer.split(line);
      if (!tokens.isEmpty()) {
        String name = Ascii.toLowerCase(tokens.get(0));
        found.add(new Directive(file, name, tokens.subList(1, tokens.size())));
      }
    }
    return found;
  }

  /** From version 7 on an include may be a pattern (glob(3)). */
  private static List<Path> files(Path included, UserRights rights) {
    Path folder = included.resolveSibling("");
    String name = String.valueOf(included.getFileName());
    if (!name.contains("*") && !name.contains("?") && !name.contains("[")) {
      return List.of(included);
    }
    return Files.isDirectory(folder) && rights.findReadable(folder).isPresent()
        ? FileAccess.list(folder, name)
        : List.of();
  }

  /** A copy without the directives of one file. */
  public RedisConf without(Path file) {
    return new RedisConf(
        directives.stream().filter(directive -> !directive.file().equals(file)).toList(),
        rights,
        denied);
  }

  /** A copy with further settings at its end, where they override others. */
  public RedisConf with(Path file, Map<String, String> settings) {
    List<Directive> all = new ArrayList<>(directives);
    settings.forEach(
        (name, value) -> all.add(new Directive(file, name, ConfTokenizer.split(value))));
    return new RedisConf(all, rights, denied);
  }

  /** The rights for the files that it names. */
  public UserRights rights() {
    return rights;
  }

  /** The included files that the user may not read. The server would not start with them. */
  public List<Path> denied() {
    return denied;
  }

  /** The files that decide about a directive: the main one if it has the last, else all. */
  public List<Path> sources(String name) {
    List<Path> files = directives.stream().map(Directive::file).distinct().toList();
    return directives.stream()
        .filter(directive -> directive.name().equals(name))
        .reduce((first, last) -> last)
        .map(last -> last.file().equals(files.get(0)) ? List.of(last.file()) : files)
        .orElse(List.of());
  }

  /** The file that a directive names, if the user may write it or only root could choose it. */
  public Path writable(String name, Path file) {
    List<Path> sources = sources(name);
    return sources.stream().anyMatch(rights::controls)
        ? rights.writable(file, name + " of " + sources.get(0))
        : file;
  }

  /** Every directive, in the order in which the server reads them. */
  public List<Directive> directives() {
    return directives;
  }

  /** The arguments of the last directive of this name. */
  public Optional<List<String>> find(String name) {
    Optional<List<String>> last = Optional.empty();
    for (Directive directive : directives) {
      if (directive.name().equals(name)) {
        last = Optional.of(directive.arguments());
      }
    }
    return last;
  }

  /**
   * The first argument of the last directive of this name; empty if there is none or it is empty.
   */
  public Optional<String> value(String name) {
    return find(name)
        .filter(tokens -> !tokens.isEmpty())
        .map(tokens -> tokens.get(0))
        .filter(v -> !v.isEmpty());
  }

  public boolean isYes(String name) {
    return Ascii.equalsIgnoreCase(value(name).orElse(""), "yes");
  }

  public boolean has(String name) {
    return find(name).isPresent();
  }

  /**
   * Whether the server would start as a replica. Up to version 4 the directive was called slaveof.
   */
  public boolean isReplica() {
    Optional<Directive> last = Optional.empty();
    for (Directive directive : directives) {
      if (directive.name().equals("replicaof") || directive.name().equals("slaveof")) {
        last = Optional.of(directive);
      }
    }
    List<String> tokens = last.map(Directive::arguments).orElse(List.of());
    return tokens.size() == 2
        && !(Ascii.equalsIgnoreCase(tokens.get(0), "no")
            && Ascii.equalsIgnoreCase(tokens.get(1), "one"));
  }
}
