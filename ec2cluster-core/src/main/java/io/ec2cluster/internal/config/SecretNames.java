package io.ec2cluster.internal.config;

import java.util.regex.Pattern;

/**
 * Recognises keys and variables whose names suggest a secret. This hides secrets in plain text
 * settings too, such as a program's environment or a template.
 */
final class SecretNames {
  static final String HIDDEN = "(hidden)";

  private static final Pattern SOUNDS_SECRET =
      Pattern.compile(
          "(?i)passw|passphrase|(?<![a-z])pass(?![a-z])|secret|token|credential|private.?key|access.?key");
  private static final Pattern ASSIGNS_SECRET =
      Pattern.compile(
          "(?i)(?:passw|passphrase|secret|token|credential)[a-z_.-]{0,200}+[\"']?\\s*[=:]");

  private SecretNames() {}

  /** Whether the value of a text setting must be hidden. */
  static boolean hides(String path, String written) {
    String key = path.substring(path.lastIndexOf('.') + 1);
    return SOUNDS_SECRET.matcher(key).find()
        || (EnvironmentReferences.in(written) && SOUNDS_SECRET.matcher(written).find())
        || ASSIGNS_SECRET.matcher(written).find();
  }
}
