package io.ec2cluster.internal.commands.config;

import io.ec2cluster.internal.os.text.SafeText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Who runs this command, for the history. Nothing proves it. */
final class Author {
  private Author() {}

  /** {@code USER@HOST}; under sudo the user who has called that (sudo(8), "Environment"). */
  static String name() {
    String user =
        Optional.ofNullable(System.getenv("SUDO_USER"))
            .orElseGet(() -> System.getProperty("user.name", "unknown"));
    return SafeText.printable(user + "@" + host());
  }

  private static String host() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unresolved) {
      // Its message begins with the name.
      return String.valueOf(unresolved.getMessage()).split(":", 2)[0];
    }
  }
}
