package io.ec2cluster.internal.os.password;

import com.google.common.base.CharMatcher;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.file.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;

/** Reads a file that holds a password on one line and that is not readable by everybody. */
public final class PasswordFile {
  private static final int LARGEST = 1 << 16;

  private PasswordFile() {}

  /**
   * Reads the password. The file may hold nothing else except a final line break.
   *
   * @param setting the setting that names the file, for messages
   * @throws UsageException if the file does not exist, is readable by everybody, is empty or has
   *     several lines
   */
  public static Secret read(String setting, Path file) {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
      if (permissions.contains(PosixFilePermission.OTHERS_READ)) {
        throw new UsageException(
            setting + " " + file + " can be read by everybody: chmod 600 " + file);
      }
      return parse(setting + " " + file, TextFile.read(file, LARGEST));
    } catch (NoSuchFileException missing) {
      throw new UsageException(
          ("%s %s does not exist: write the password into it, on one line, the same on every "
                  + "node, readable by its owner alone")
              .formatted(setting, file),
          missing);
    } catch (IOException unreadable) {
      throw new UsageException(
          setting + " " + file + " cannot be read: " + TextFile.reason(unreadable), unreadable);
    }
  }

  /** The password in a text, which may hold nothing else except a final line break. */
  static Secret parse(String place, String content) {
    String text = CharMatcher.is('\n').trimTrailingFrom(content);
    if (text.isEmpty() || CharMatcher.javaIsoControl().matchesAnyOf(text)) {
      throw new UsageException(
          place
              + (text.isEmpty() ? " is empty" : " holds more than one line or control characters")
              + ": expected the password alone, on one line");
    }
    Optional<String> oddity = TextFile.oddity(text);
    if (oddity.isPresent()) {
      throw new UsageException(
          "%s holds %s, which hardly belongs to the password: remove it, on every node"
              .formatted(place, oddity.get()));
    }
    return Secret.of(text);
  }

  /** Whether the file exists. */
  public static boolean exists(Path file) {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
  }
}
