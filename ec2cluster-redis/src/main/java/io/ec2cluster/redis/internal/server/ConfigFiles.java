package io.ec2cluster.redis.internal.server;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.redis.internal.format.AclUser;
import io.ec2cluster.redis.internal.format.ConfTokenizer;
import io.ec2cluster.redis.internal.format.RedisConf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The server's configuration file and our own file. The configuration file includes ours at its
 * end, so that our settings count. {@code CONFIG REWRITE} appends settings after that line, where
 * they would override ours. Then our line is moved to the end again.
 */
public final class ConfigFiles {
  private static final String HEADER =
      """
      # Written by ec2cluster: changes are lost. Further settings belong into redis.settings of
      # ec2cluster's configuration, or into the file that includes this one.
      """;

  /** Records where the data is, to find files that were left behind when {@code dir} changed. */
  private static final String PLACE = "# The data is in ";

  private static final Set<String> WHOLE =
      ImmutableSet.of(
          "masterauth",
          "masteruser",
          "requirepass",
          "dir",
          "pidfile",
          "logfile",
          "tls-ca-cert-file",
          "tls-cert-file",
          "tls-key-file");

  private final Server server;
  private final Path main;
  private final Path owned;
  private final Predicate<Path> writable;

  ConfigFiles(Server server, Predicate<Path> writable) {
    this.server = server;
    this.writable = writable;
    this.main = server.layout().configFile();
    this.owned = server.layout().includeFile();
  }

  /** The text of our file. */
  static String content(Map<String, String> values) {
    return HEADER + lines(values);
  }

  private static String lines(Map<String, String> values) {
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> text.append(line(name, value)).append('\n'));
    return text.toString();
  }

  /** A value is written as it would be in redis.conf. A secret or a path is always one word. */
  private static String line(String name, String value) {
    List<String> tokens = WHOLE.contains(name) ? List.of(value) : ConfTokenizer.split(value);
    String rest = String.join(" ", tokens.stream().map(ConfTokenizer::quoted).toList());
    return name + " " + (tokens.isEmpty() ? "\"\"" : rest);
  }

  /** The value from which {@link #line} makes this directive. */
  static String value(RedisConf.Directive directive) {
    List<String> tokens = directive.arguments();
    return WHOLE.contains(directive.name()) || tokens.equals(List.of(""))
        ? String.join(" ", tokens)
        : String.join(" ", tokens.stream().map(ConfTokenizer::quoted).toList());
  }

  /** Whether our file exists and the server reads it. */
  public boolean isManaged() {
    return Files.exists(owned) && isIncluded();
  }

  /** Where the data was when our file was last written. */
  Optional<Path> lastDirectory() {
    String text = OwnedFiles.read(owned);
    return Splitter.on('\n')
        .splitToStream(text)
        .filter(line -> line.startsWith(PLACE))
        .map(line -> Path.of(line.substring(PLACE.length())))
        .findFirst()
        .or(() -> LayoutFinder.directoryIn(RedisConf.of(owned, text)));
  }

  /** What the server reads after {@link RedisConf#OVERRIDES}. */
  public Map<String, String> overrides() {
    String text = OwnedFiles.read(owned);
    int mark = text.indexOf(RedisConf.OVERRIDES);
    Map<String, String> overrides = new TreeMap<>();
    if (mark >= 0) {
      RedisConf.lines(owned, text.substring(mark + RedisConf.OVERRIDES.length()))
          .forEach(line -> overrides.put(line.name(), value(line)));
    }
    return overrides;
  }

  /** Replaces the overrides, and leaves the settings as they are. */
  public void override(Map<String, String> overrides) {
    if (!overrides.equals(overrides())) {
      write(server.inUse().written(), overrides);
    }
  }

  private String text(Map<String, String> values, Map<String, String> overrides) {
    return users()
        + content(values)
        + server.login().mark()
        + PLACE
        + server.layout().directory()
        + "\n"
        + (overrides.isEmpty() ? "" : RedisConf.OVERRIDES + "\n" + lines(new TreeMap<>(overrides)));
  }

  /** The lines that {@link AclFile} has put into our file. */
  private String users() {
    return OwnedFiles.read(owned)
        .lines()
        .filter(line -> AclUser.parse(line).isPresent())
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  public boolean holds(Map<String, String> values, Map<String, String> overrides) {
    return server.files().holds(owned, text(values, overrides)) && isIncludedLast();
  }

  /**
   * Writes the settings and makes sure that they count. Our file is written first, so that the
   * server never reads an include line that leads nowhere.
   */
  public void write(Map<String, String> values) {
    write(values, overrides());
  }

  /** The same with other overrides. */
  public void write(Map<String, String> values, Map<String, String> overrides) {
    if (!isIncludedLast()) {
      requireWritable();
    }
    new AppendOnlyStart(server).prepareFor(values);
    server.files().write(owned, text(values, overrides));
    if (!isIncludedLast()) {
      include();
    }
  }

  private boolean isIncluded() {
    return server.conf().directives().stream().anyMatch(line -> line.file().equals(owned));
  }

  /** Nothing that is read after our file may override it. */
  private boolean isIncludedLast() {
    List<RedisConf.Directive> lines = RedisConf.lines(main, OwnedFiles.read(main));
    return !lines.isEmpty() && isOurLine(lines.get(lines.size() - 1));
  }

  private boolean isOurLine(RedisConf.Directive line) {
    return line.name().equals("include") && line.arguments().contains(owned.toString());
  }

  private void include() {
    List<String> kept = new ArrayList<>();
    for (String line : Splitter.on('\n').split(OwnedFiles.read(main).stripTrailing())) {
      if (RedisConf.lines(main, line).stream().noneMatch(this::isOurLine)) {
        kept.add(line);
      }
    }
    kept.removeIf(line -> kept.size() == 1 && line.isEmpty());
    kept.add(includeLine());
    String text = String.join("\n", kept) + "\n";
    if (Files.exists(main)) {
      server.files().rewrite(main, text);
    } else {
      server.files().write(main, text);
    }
  }

  private String includeLine() {
    return "include " + ConfTokenizer.quoted(owned.toString());
  }

  /**
   * Checked before anything is written, because a configuration may come from an image or a config
   * map.
   */
  private void requireWritable() {
    if (!isWritable()) {
      throw readOnly("it cannot be written");
    }
  }

  /** Whether the configuration file can be written. */
  boolean isWritable() {
    Path folder = (Files.exists(main) ? real() : main).toAbsolutePath().resolveSibling("");
    return Files.exists(main)
        ? writable.test(main) && writable.test(folder)
        : !Files.exists(folder) || writable.test(folder);
  }

  private Path real() {
    return FileAccess.get("resolving", main, () -> main.toRealPath());
  }

  private EnvironmentException readOnly(String why) {
    return new EnvironmentException(
        ("%s does not end with the line '%s', and %s (read-only or immutable): add that line as "
                + "its last one where the file comes from, or set redis.config-file to a file that can "
                + "be written and includes it. Nothing was changed")
            .formatted(main, includeLine(), why));
  }
}
