package io.ec2cluster.internal.settings;

import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.ConfigParser;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The configuration file and what named it.
 *
 * @param path the file
 * @param namedBy the option or variable that names it, or the standard place
 */
public record ConfigurationFile(Path path, String namedBy) {
  private static final int LARGEST = 1 << 20;

  /** The first file that is named, else the standard file if it exists. */
  public static Optional<ConfigurationFile> find(Optional<Path> named, ConfigurationScope scope) {
    return named
        .map(path -> new ConfigurationFile(path, "--config"))
        .or(() -> ofVariable(scope))
        .or(() -> ofStandard(scope.standardFile()));
  }

  /** Parses a text into a tree. */
  public static ConfigNode.Mapping parse(String name, String text, Problems problems) {
    return new ConfigParser(name, text, problems).read();
  }

  /** Reads the file. If that fails, it adds a problem and returns an empty tree. */
  public ConfigNode.Mapping read(Problems problems) {
    try {
      return parse(path.toString(), TextFile.typed(TextFile.read(path, LARGEST)), problems);
    } catch (IOException unreadable) {
      problems.add(
          ConfigurationProblem.of(
              namedBy,
              "",
              "the file " + SafeText.of(path.toString()),
              "one that can be read: " + TextFile.reason(unreadable)));
      return ConfigNode.Mapping.empty(path.toString());
    }
  }

  private static Optional<ConfigurationFile> ofVariable(ConfigurationScope scope) {
    return PathText.find(ConfigurationScope.FILE_VARIABLE, scope.environment())
        .map(path -> new ConfigurationFile(path, ConfigurationScope.FILE_VARIABLE));
  }

  /** The folder that relative paths in a file start from. */
  public static Optional<Path> folder(String name) {
    return Optional.ofNullable(Path.of(name).toAbsolutePath().getParent());
  }

  /**
   * If the folder cannot be searched, the file is still returned, so that reading it reports the
   * reason.
   */
  private static Optional<ConfigurationFile> ofStandard(Path path) {
    return Files.notExists(path)
        ? Optional.empty()
        : Optional.of(new ConfigurationFile(path, "the standard place"));
  }
}
