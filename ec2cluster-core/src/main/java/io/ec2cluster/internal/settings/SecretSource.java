package io.ec2cluster.internal.settings;

import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.internal.os.text.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the value of a secret, which is written as <code>${ENV_VAR}</code> or {@code file:/path}.
 */
final class SecretSource {
  /** The expected forms, for error messages. */
  static final String FORMS = "${ENV_VAR} or file:/path, which keep the secret out of the file";

  private static final String FILE = "file:";
  private static final int LARGEST = 1 << 16;

  private final EnvironmentReferences references;
  private final Map<String, String> environment;

  SecretSource(EnvironmentReferences references, Map<String, String> environment) {
    this.references = references;
    this.environment = environment;
  }

  /**
   * The secret. If it cannot be found, {@code wrong} receives what was expected and the result is
   * empty. Messages never contain the value.
   */
  Optional<Secret> find(String text, Consumer<String> wrong) {
    Optional<String> variable = EnvironmentReferences.only(text);
    if (variable.isPresent()) {
      return fromVariable(variable.get(), wrong);
    }
    if (text.startsWith(FILE)) {
      return fromFile(text.substring(FILE.length()), wrong);
    }
    wrong.accept(FORMS);
    return Optional.empty();
  }

  private Optional<Secret> fromVariable(String name, Consumer<String> wrong) {
    Optional<String> value = references.find(name).filter(text -> !text.isEmpty());
    if (value.isEmpty()) {
      wrong.accept("the environment variable " + name + " to be set and not empty");
    }
    return value.map(Secret::of);
  }

  private Optional<Secret> fromFile(String name, Consumer<String> wrong) {
    try {
      Path file = PathText.parse(name, Optional.empty(), environment);
      if (!file.isAbsolute()) {
        wrong.accept("an absolute path behind " + FILE);
        return Optional.empty();
      }
      String value = withoutLineEnd(TextFile.read(file, LARGEST));
      if (value.isEmpty()) {
        wrong.accept("the file " + SafeText.of(name) + " to hold the secret, it is empty");
        return Optional.empty();
      }
      return Optional.of(Secret.of(value));
    } catch (IllegalArgumentException invalid) {
      wrong.accept("a path behind " + FILE);
    } catch (IOException unreadable) {
      wrong.accept("a readable file " + SafeText.of(name) + ": " + TextFile.reason(unreadable));
    }
    return Optional.empty();
  }

  /** Editors add a line break at the end, which is not part of the secret. */
  private static String withoutLineEnd(String text) {
    return text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
  }
}
