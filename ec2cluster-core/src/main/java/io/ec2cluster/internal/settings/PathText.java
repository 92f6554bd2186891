package io.ec2cluster.internal.settings;

import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.text.SafeText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Parses a path as people write it in a setting, an option or a variable. As in a shell, {@code ~}
 * is the home directory ({@code HOME}, else the one in the user database). The caller gives the
 * folder that relative paths start from. For the configuration this is the folder of its file, so
 * that two processes with the same configuration mean the same place, wherever they were started.
 */
public final class PathText {
  private static final String HOME = "HOME";

  private PathText() {}

  /**
   * The parsed path.
   *
   * @param folder the folder that a relative path starts from; if empty, the path stays relative
   * @throws IllegalArgumentException if it is not a valid path; the message says what was expected
   */
  public static Path parse(String text, Optional<Path> folder, Map<String, String> environment) {
    if (text.equals("~") || text.startsWith("~/")) {
      return home(environment).resolve(text.substring(Math.min(2, text.length())));
    }
    refuse(text.isEmpty(), "a path");
    refuse(
        text.startsWith("~"),
        "a path: only ~/ is known, this user's home; write the folder of another user out");
    refuse(text.startsWith("$"), "a path: in the configuration a variable is written ${NAME}");
    refuse(text.startsWith("file:"), "the path alone, without file:");
    try {
      Path path = Path.of(text);
      return path.isAbsolute() || folder.isEmpty()
          ? path
          : folder.get().toAbsolutePath().resolve(path).normalize();
    } catch (InvalidPathException invalid) {
      throw new IllegalArgumentException("a path without control characters", invalid);
    }
  }

  /**
   * The path in an environment variable; empty if the variable is not set.
   *
   * @throws UsageException if its value is not a path
   */
  public static Optional<Path> find(String variable, Map<String, String> environment) {
    Optional<String> text =
        Optional.ofNullable(environment.get(variable)).map(String::strip).filter(v -> !v.isEmpty());
    try {
      return text.map(value -> parse(value, Optional.empty(), environment));
    } catch (IllegalArgumentException refused) {
      throw new UsageException(
          variable
              + ": found "
              + SafeText.of(text.orElse(""))
              + ", expected "
              + refused.getMessage(),
          refused);
    }
  }

  private static Path home(Map<String, String> environment) {
    return Optional.ofNullable(environment.get(HOME))
        .filter(home -> home.startsWith("/"))
        .map(Path::of)
        .orElseGet(() -> Path.of(System.getProperty("user.home", "/")));
  }

  private static void refuse(boolean wrong, String expected) {
    if (wrong) {
      throw new IllegalArgumentException(expected);
    }
  }
}
