package io.ec2cluster.internal.settings;

import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Reads an engine module's own file next to the configuration. It consists of sections with freely
 * chosen names, all of the same record type. It is YAML or JSON, with comments in both, and follows
 * the rules of the configuration, except that <code>${NAME}</code> is not replaced.
 */
public final class NamedSections {
  private NamedSections() {}

  /**
   * The sections by name, in the order of the file.
   *
   * @param namedBy what names the file, for example {@code --clusters}
   * @throws ConfigurationException with every problem that was found
   */
  public static <R extends Record> Map<String, R> read(Path file, String namedBy, Class<R> type) {
    Problems problems = new Problems();
    ConfigNode.Mapping tree = new ConfigurationFile(file, namedBy).read(problems);
    return bound(file.toString(), tree, type, problems);
  }

  /**
   * The sections of a text.
   *
   * @param name the file's name for error messages; the ending {@code .json} means JSON
   * @throws ConfigurationException with every problem that was found
   */
  public static <R extends Record> Map<String, R> parse(String name, String text, Class<R> type) {
    Problems problems = new Problems();
    return bound(name, ConfigurationFile.parse(name, text, problems), type, problems);
  }

  private static <R extends Record> Map<String, R> bound(
      String subject, ConfigNode.Mapping tree, Class<R> type, Problems problems) {
    problems.throwIfAny(subject);
    Optional<Map<String, R>> sections =
        new RecordBinder(Map.of(), ConfigurationFile.folder(subject), problems)
            .bindEach(type, tree, "");
    problems.throwIfAny(subject);
    return sections.orElseThrow();
  }
}
