package io.ec2cluster.internal.settings;

import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.config.Secret;
import io.ec2cluster.config.Template;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.internal.os.text.RdsFormula;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.ScalarTypes.ScalarType;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Reads single values: replaces references, converts the text, and collects problems. */
final class ScalarBinder {
  /**
   * A value read from the configuration.
   *
   * @param value the value
   * @param shown its text for display, with secrets hidden
   */
  record Bound(Object value, String shown) {}

  private final EnvironmentReferences references;
  private final SecretSource secrets;
  private final Map<String, String> environment;
  private final Optional<Path> folder;
  private final Problems problems;

  /**
   * Creates a reader.
   *
   * @param folder the folder that relative paths in the file start from
   */
  ScalarBinder(Map<String, String> environment, Optional<Path> folder, Problems problems) {
    this.references = new EnvironmentReferences(environment);
    this.secrets = new SecretSource(references, environment);
    this.environment = environment;
    this.folder = folder;
    this.problems = problems;
  }

  /** Whether values of a type are written as a single value. */
  static boolean reads(Class<?> type) {
    return type == Secret.class || type == Template.class || ScalarTypes.find(type).isPresent();
  }

  /** What is expected for a type, in words. */
  static String expectation(Class<?> type) {
    if (type == Secret.class) {
      return SecretSource.FORMS;
    }
    return type == Template.class ? "a template" : scalarType(type).expectation();
  }

  /**
   * The value and its text for display. If it is invalid, a problem is added and the result is
   * empty.
   */
  Optional<Bound> read(Class<?> type, ConfigNode.Scalar node, String path) {
    if (type == Secret.class) {
      return secrets
          .find(node.text(), expected -> addProblem(node, path, SecretRedaction.HIDDEN, expected))
          .map(secret -> new Bound(secret, SecretRedaction.HIDDEN));
    }
    if (TextFile.isInTypographicQuotes(node.text())) {
      addProblem(
          node,
          path,
          shown(node.text(), path),
          "it without the typographic quotes of a word processor: straight ones, or none");
      return Optional.empty();
    }
    return expanded(node, path)
        .flatMap(text -> convert(type, node, isText(type) ? text : text.strip(), path));
  }

  private static boolean isText(Class<?> type) {
    return type == String.class || type == Template.class;
  }

  private Optional<String> expanded(ConfigNode.Scalar node, String path) {
    // RDS writes some formulas with a dollar sign. The engine explains them.
    return node.style() == ConfigNode.Style.VERBATIM || RdsFormula.isPasted(path, node.text())
        ? Optional.of(node.text())
        : references.expand(
            node.text(), expected -> addProblem(node, path, shown(node.text(), path), expected));
  }

  private Optional<Bound> convert(Class<?> type, ConfigNode.Scalar node, String text, String path) {
    if (type == Template.class) {
      return Optional.of(
          new Bound(new Template(text, node.origin()), visible(type, node, text, path)));
    }
    if (type == Path.class) {
      return path(node, text, path);
    }
    ScalarType scalar = scalarType(type);
    try {
      Object value = scalar.parser().apply(text);
      return Optional.of(new Bound(value, visible(type, node, scalar.writer().apply(value), path)));
    } catch (IllegalArgumentException refused) {
      problems.add(
          ConfigurationProblem.of(
                  node.origin(), path, shown(node.text(), path), scalar.expectation())
              .suggesting(NameSuggestion.find(text, scalar.words())));
      return Optional.empty();
    }
  }

  /** Paths in options start from the current directory, as usual on a command line. */
  private Optional<Bound> path(ConfigNode.Scalar node, String text, String path) {
    try {
      Path value =
          PathText.parse(
              text,
              node.style() == ConfigNode.Style.VERBATIM ? Optional.empty() : folder,
              environment);
      if (text.contains("{{") && !Files.exists(value)) {
        addProblem(
            node,
            path,
            shown(node.text(), path),
            "a path, which is no template: use ${NAME} for a variable of the environment");
        return Optional.empty();
      }
      return Optional.of(new Bound(value, value.toString()));
    } catch (IllegalArgumentException refused) {
      addProblem(node, path, shown(node.text(), path), String.valueOf(refused.getMessage()));
      return Optional.empty();
    }
  }

  private static ScalarType scalarType(Class<?> type) {
    return ScalarTypes.find(type)
        .orElseThrow(() -> new IllegalArgumentException(type + " is not supported in settings"));
  }

  private void addProblem(ConfigNode.Scalar node, String path, String found, String expected) {
    problems.add(ConfigurationProblem.of(node.origin(), path, found, expected));
  }

  /**
   * The value for an error message, as it was written, so that the content of variables does not
   * appear.
   */
  private static String shown(String written, String path) {
    return SecretRedaction.hides(path, written) ? SecretRedaction.HIDDEN : SafeText.of(written);
  }

  /** The value for display. The path of a secret's file is not secret. */
  private static String visible(Class<?> type, ConfigNode.Scalar node, String text, String path) {
    return isText(type) && SecretRedaction.hides(path, node.text()) ? SecretRedaction.HIDDEN : text;
  }
}
