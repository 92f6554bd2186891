package io.ec2cluster.internal.os.host;

import io.ec2cluster.config.ClusterSettings;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds the directory for ec2cluster's own files on this node, such as locks and password files.
 */
public final class StateDirectory {
  private static final Path SYSTEM = Path.of("/var/lib/ec2cluster");

  private StateDirectory() {}

  /**
   * The setting {@code state-dir}, else a folder in the local back end's directory, else the
   * system's directory, or one in the user's home if the system's is not writable.
   */
  public static Path of(ClusterSettings settings) {
    if (settings.stateDir().isPresent()) {
      // The watchdog and the servers have other working directories.
      return settings.stateDir().get().toAbsolutePath();
    }
    if (settings.cloud() == ClusterSettings.CloudKind.LOCAL && settings.localDir().isPresent()) {
      return settings.localDir().get().toAbsolutePath().resolve("state");
    }
    return mayWrite(SYSTEM) ? SYSTEM : Path.of(System.getProperty("user.home", "."), ".ec2cluster");
  }

  private static boolean mayWrite(Path directory) {
    Path parent = directory.getParent();
    return Files.isWritable(directory)
        || (!Files.exists(directory) && parent != null && Files.isWritable(parent));
  }
}
