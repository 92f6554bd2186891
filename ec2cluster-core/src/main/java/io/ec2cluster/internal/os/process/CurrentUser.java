package io.ec2cluster.internal.os.process;

import com.google.common.base.StandardSystemProperty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The user that this process runs as.
 *
 * @param user the login name
 * @param superuser whether this process can run programs as another user
 */
record CurrentUser(String user, boolean superuser) {
  private static final Path OWN_PROCESS = Path.of("/proc/self");

  /** The identity of this process. */
  static CurrentUser current() {
    String user = String.valueOf(StandardSystemProperty.USER_NAME.value());
    return new CurrentUser(user, isSuperuser(user));
  }

  /**
   * Checks the owner of the process's directory, which is its effective user (proc(5)), or the
   * user's name if there is no /proc.
   */
  private static boolean isSuperuser(String user) {
    try {
      return Files.exists(OWN_PROCESS)
          ? Integer.valueOf(0).equals(Files.getAttribute(OWN_PROCESS, "unix:uid"))
          : user.equals("root");
    } catch (IOException | UnsupportedOperationException unreadable) {
      return user.equals("root");
    }
  }
}
