package io.ec2cluster.internal.demo;

import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.process.Proc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/** Where {@code demo --keep} leaves its files, so that later commands need no path. */
public final class KeptDemos {
  /** The name of every demo's directory begins with this. */
  public static final String PREFIX = "ec2cluster-demo-";

  /** The value of an option that takes a demo's directory, if it is given none. */
  public static final String KEPT = "kept";

  /** The file in a demo's directory that points a shell at it. */
  public static final String ENVIRONMENT = "env";

  private KeptDemos() {}

  /** This user's demo of an engine: its directory, or a link to it. It may not exist. */
  public static Path of(String engine) {
    return place().resolve(PREFIX + engine + "-" + user());
  }

  public static boolean exists(String engine) {
    return Proc.isMounted() && Files.exists(of(engine));
  }

  /** The file for a shell, if the demo is this user's own: anybody can take a name in /tmp. */
  public static Optional<Path> environment(String engine) {
    return exists(engine) && isOwn(of(engine))
        ? Optional.of(of(engine).resolve(ENVIRONMENT)).filter(KeptDemos::isOwn)
        : Optional.empty();
  }

  /** Whether a file, or a link itself, exists and belongs to this user. */
  public static boolean isOwn(Path file) {
    try {
      return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(user());
    } catch (IOException absent) {
      return false;
    }
  }

  /** Where temporary files are kept. Java itself ignores {@code TMPDIR}. */
  public static Path place() {
    String ofJava = System.getProperty("java.io.tmpdir", "/tmp");
    String ofShell = System.getenv().getOrDefault("TMPDIR", "");
    return Path.of(ofJava.equals("/tmp") && !ofShell.isEmpty() ? ofShell : ofJava).toAbsolutePath();
  }

  /** The id of the effective user, who owns {@code /proc/self} (proc(5)). */
  public static Object user() {
    Path self = Path.of("/proc/self");
    return FileAccess.get("reading the owner of", self, () -> Files.getAttribute(self, "unix:uid"));
  }
}
