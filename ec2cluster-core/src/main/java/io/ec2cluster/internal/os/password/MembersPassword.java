package io.ec2cluster.internal.os.password;

import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The password by reference with which members log in to each other. They always log in as the same
 * user, so they keep its password while the secret names another one. A secret that is not known to
 * have ever named their user is only a place for their password, and is followed.
 *
 * @param setting the setting that holds the reference, for messages
 */
public record MembersPassword(
    Passwords passwords, String user, String setting, PasswordReference reference) {
  /** Like {@link Passwords#kept}. */
  public Secret kept() {
    return passwords
        .keptOf(user, setting, reference)
        .orElseGet(() -> passwords.kept(setting, reference));
  }

  /** Like {@link Passwords#current}, but also empty while the members keep their password. */
  public Optional<Secret> current() {
    return passwords.current(setting, reference).filter(any -> mismatch().isEmpty());
  }

  /** A note for the user if that is because the secret names another user. */
  public Optional<String> mismatch() {
    return passwords
        .mismatch(user, reference)
        .filter(any -> passwords.keptOf(user, setting, reference).isPresent())
        .map(why -> "the members keep their password: " + why);
  }

  /**
   * The password without a reference: that in the named file, else in the default one if it exists.
   */
  public static Optional<Secret> inFile(String setting, Optional<Path> named, Path byDefault) {
    return named
        .or(() -> Optional.of(byDefault).filter(PasswordFile::exists))
        .map(file -> PasswordFile.read(setting, file));
  }
}
