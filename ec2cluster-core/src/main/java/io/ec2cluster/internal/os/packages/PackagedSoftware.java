package io.ec2cluster.internal.os.packages;

import java.nio.file.Path;
import java.util.List;

/** Software that is available in the distribution's packages. */
public interface PackagedSoftware {
  /** Its name, for people. */
  String name();

  /** Where the machine was searched for it before fetching, for messages. */
  String searched();

  /** What to install by hand if it cannot be fetched. */
  String advice();

  /**
   * Selects the packages to fetch.
   *
   * @param lists the distribution's package lists
   * @throws io.ec2cluster.EnvironmentException if the distribution has no such package
   */
  Selection select(Lists lists) throws InterruptedException;

  /**
   * Whether a dependency may be a library that the software loads; by default every package named
   * {@code lib…}.
   */
  default boolean mayLoad(String library) {
    return library.startsWith("lib");
  }

  /** The distribution's package lists. */
  @FunctionalInterface
  interface Lists {
    /** The output of {@code apt-cache depends} for a package. */
    String depends(String packageName) throws InterruptedException;
  }

  /**
   * The packages to fetch.
   *
   * @param packages the packages, the one with the server first
   * @param programs the folder of its programs, relative to the root of the file tree
   */
  record Selection(List<String> packages, Path programs) {
    /** Copies the packages. */
    public Selection {
      packages = List.copyOf(packages);
    }
  }
}
