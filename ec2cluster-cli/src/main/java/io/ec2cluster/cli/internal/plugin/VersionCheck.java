package io.ec2cluster.cli.internal.plugin;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Checks the version of ec2cluster that a jar was built against, as stated in its manifest. Two
 * versions are compatible if their first numbers are equal. While the first number is 0, the second
 * must be equal too, because such versions promise no compatibility (Semantic Versioning 2.0.0,
 * item 4).
 */
final class VersionCheck {
  /** The attribute in the main section of the manifest. A jar without it is accepted. */
  static final String ATTRIBUTE = "Ec2cluster-Version";

  private VersionCheck() {}

  /**
   * Says which version the first incompatible jar was built against; empty if all jars are
   * compatible or a version is unknown.
   */
  static Optional<String> problem(List<Path> jars, Optional<String> running) throws IOException {
    for (Path jar : jars) {
      Optional<String> built = version(jar);
      if (built.isPresent() && running.isPresent() && !agree(built.get(), running.get())) {
        return Optional.of(
            "it was built against ec2cluster %s, and this is %s; install one that was built against %s"
                .formatted(built.get(), running.get(), series(running.get())));
      }
    }
    return Optional.empty();
  }

  /** Whether a jar that was built against one version may run with another. */
  static boolean agree(String built, String running) {
    return series(built).equals(series(running));
  }

  private static String series(String version) {
    List<String> numbers = Splitter.on('.').splitToList(version);
    boolean promising = !numbers.get(0).equals("0") || numbers.size() < 2;
    return promising ? numbers.get(0) : numbers.get(0) + "." + numbers.get(1);
  }

  private static Optional<String> version(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      Manifest manifest = file.getManifest();
      return manifest == null
          ? Optional.empty()
          : Optional.ofNullable(manifest.getMainAttributes().getValue(ATTRIBUTE));
    }
  }
}
