package io.ec2cluster.internal.settings;

import com.google.common.base.CharMatcher;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognises keys and variables whose names suggest a secret. This hides secrets in plain text
 * settings too, such as a program's environment or a template.
 */
public final class SecretRedaction {
  static final String HIDDEN = "(hidden)";

  private static final Pattern SOUNDS_SECRET =
      Pattern.compile(
          "(?i)passw|passphrase|(?<![a-z])pass(?![a-z])|secret|token|credential|private.?key|access.?key");
  private static final Pattern ASSIGNED_NAME =
      Pattern.compile("(?i)(?<![a-z_.-])[a-z_.-]++(?=[\"']?\\s*+[=:])");
  private static final Pattern NAMES_SECRET =
      Pattern.compile("(?i)passw|passphrase|secret|token|credential");

  /** In a server's settings, where an application chooses the whole name. */
  private static final Pattern SECRET_SETTING =
      Pattern.compile("(?i)key$|[._](keys?|pwd|salt|pepper|jwt|hmac)(?![a-z])");

  private static final Pattern PASSWORD_IN_URL = Pattern.compile("://[^/:@\\s]*+:[^/@\\s]++@");
  private static final String SETTINGS = ".settings.";

  private SecretRedaction() {}

  /** Whether the value of a text setting must be hidden. */
  public static boolean hides(String path, String written) {
    int settings = path.indexOf(SETTINGS);
    String key =
        path.substring(settings < 0 ? path.lastIndexOf('.') + 1 : settings + SETTINGS.length());
    return (SOUNDS_SECRET.matcher(key).find() && !key.equals("password_encryption"))
        || (settings >= 0 && SECRET_SETTING.matcher(key).find())
        || PASSWORD_IN_URL.matcher(written).find()
        || (EnvironmentReferences.in(written) && SOUNDS_SECRET.matcher(written).find())
        || ASSIGNED_NAME
            .matcher(written)
            .results()
            .anyMatch(name -> NAMES_SECRET.matcher(name.group()).find());
  }

  /** The real key, if a typo such as {@code {password:VALUE}} has made a secret part of a key. */
  public static Optional<String> keyBeforeSecret(String section, String key) {
    // Elsewhere a name, such as that of a user, may contain spaces.
    int end = CharMatcher.anyOf((section + ".").endsWith(SETTINGS) ? ":= " : ":=").indexIn(key);
    return end > 0 && hides(section + "." + key.substring(0, end), key)
        ? Optional.of(key.substring(0, end))
        : Optional.empty();
  }
}
